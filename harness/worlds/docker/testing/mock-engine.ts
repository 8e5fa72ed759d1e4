/** A mock of the engine's API with canned responses, on a unix socket in a temporary folder. */
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface RecordedRequest {
  /** Without the version of the API. */
  readonly path: string;
  readonly apiVersion: string | undefined;
  readonly headers: IncomingHttpHeaders;
}

export interface MockEngine {
  readonly folder: string;
  readonly socketPath: string;
  readonly requests: readonly RecordedRequest[];
  close(): void;
}

/** @param answers the status and body for each path prefix. Any other path gets a 404. */
export async function mockEngine(
  answers: Readonly<Record<string, readonly [status: number, body: unknown]>>,
): Promise<MockEngine> {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-engine-'));
  const socketPath = join(folder, 'engine.sock');
  const requests: RecordedRequest[] = [];
  const server = createServer((request, response) => {
    const [, apiVersion, url = ''] = /^(?:\/v([\d.]+))?(.*)/.exec(request.url ?? '') ?? [];
    requests.push({ path: url, apiVersion, headers: request.headers });
    const known = Object.keys(answers).find((path) => url.startsWith(path));
    const [status, body] = answers[known ?? ''] ?? [404, { message: `no answer for ${url}` }];
    // An answer before the end of an upload would break the client's pipe.
    request.resume().once('end', () => {
      response.writeHead(status, { 'content-type': 'application/json' }).end(`${JSON.stringify(body)}\n`);
    });
  });
  await new Promise<void>((resolve) => server.listen(socketPath, resolve));
  return {
    folder,
    socketPath,
    requests,
    close() {
      server.close();
      server.closeAllConnections();
      rmSync(folder, { recursive: true });
    },
  };
}
