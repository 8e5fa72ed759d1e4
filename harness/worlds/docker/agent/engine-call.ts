/** A minimal client for the engine's unix socket. The agent only looks up process ids and removes resources. */
import { request } from 'node:http';
import { type ApiRange, chooseApi } from './api-version.ts';
import type { EngineCall } from './removal.ts';

export function socketCaller(socketPath: string): EngineCall {
  const call = unversionedCaller(socketPath);
  let apiVersion: string | undefined;
  return async (method, path) => {
    if (apiVersion === undefined) {
      const answer = await call('GET', '/version');
      if (answer.status !== 200) return answer;
      apiVersion = chooseApi(answer.body as ApiRange);
    }
    return call(method, `/v${apiVersion}${path}`);
  };
}

const unversionedCaller =
  (socketPath: string): EngineCall =>
  (method, path) =>
    new Promise((resolve, reject) => {
      const outgoing = request({ socketPath, method, path, timeout: 15_000 }, (response) => {
        const chunks: Buffer[] = [];
        response.on('data', (chunk: Buffer) => chunks.push(chunk));
        response.on('error', reject);
        response.on('end', () => {
          const text = Buffer.concat(chunks).toString();
          resolve({ status: response.statusCode ?? 0, body: text === '' ? undefined : parseBody(text) });
        });
      });
      outgoing.on('timeout', () => outgoing.destroy(new Error(`the engine did not answer ${method} ${path}`)));
      outgoing.on('error', reject);
      outgoing.end();
    });

function parseBody(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
