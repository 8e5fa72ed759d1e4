/**
 * A read-only HTTP server for past and current runs. It serves nothing outside their folders, even through a symbolic link,
 * and rejects unknown host names.
 */
import { createReadStream } from 'node:fs';
import { realpath, stat } from 'node:fs/promises';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { basename, extname, isAbsolute, join, relative } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { appName } from '../html/assets.ts';
import { type Archive, createArchive, type OtherFolders, type ReadSuite } from './archive.ts';
import type { Compared } from './pages.ts';
import { renderComparison, renderRuns } from './render.ts';

export interface ServerOptions {
  /** The folder of runs. */
  readonly root: string;
  readonly others?: OtherFolders;
  readonly readSuite: ReadSuite;
  /** A host name to accept in addition to loopback, or `*` for any. */
  readonly host?: string;
}

/** A generated response. */
interface Reply {
  readonly status: number;
  readonly type: string;
  readonly text: string;
}

const page = (text: string): Reply => ({ status: 200, type: 'text/html', text });
const errorReply = (status: number, text: string): Reply => ({ status, type: 'text/plain', text: `${text}\n` });
const notFound = errorReply(404, 'Not found.');
/** Browsers request a favicon and log an error if it is missing. */
const noIcon: Reply = { status: 204, type: 'image/x-icon', text: '' };

/** Other files are served as plain text, because the system under test may control their content. */
const types: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.json': 'application/json',
  '.gz': 'application/gzip',
};

const typeOf = (path: string): string =>
  basename(path) === appName ? 'text/javascript' : (types[extname(path)] ?? 'text/plain');

export function createRunServer({ root, others, readSuite, host }: ServerOptions): Server {
  const archive = createArchive(root, readSuite, others);
  return createServer((request, response) => {
    respond(request, response, { root, archive, host }).catch(() => {
      // The file is missing or was removed while being read, or the client disconnected.
      if (response.headersSent) response.destroy();
      else send(response, notFound, request.method);
    });
  });
}

async function respond(
  request: IncomingMessage,
  response: ServerResponse,
  { root, archive, host }: { root: string; archive: Archive; host: string | undefined },
): Promise<void> {
  const { method } = request;
  if (!isKnownHost(request.headers.host, host)) {
    return send(
      response,
      errorReply(403, 'Host name not allowed. Use localhost, or start the server with --host.'),
      method,
    );
  }
  if (method !== 'GET' && method !== 'HEAD')
    return send(response, errorReply(405, 'This server is read-only.'), method);
  const { pathname, searchParams } = new URL(`http://localhost${request.url ?? '/'}`);
  if (pathname === '/') return send(response, page(renderRuns(archive.overview())), method);
  if (pathname === '/runs.json') {
    const text = JSON.stringify(archive.overview());
    return send(response, { status: 200, type: 'application/json', text }, method);
  }
  if (pathname === '/compare') return send(response, comparison(archive, searchParams), method);
  if (pathname === '/favicon.ico') return send(response, noIcon, method);
  if (!pathname.startsWith('/runs/')) return send(response, notFound, method);
  const path = `${pathname.slice('/runs/'.length)}${pathname.endsWith('/') ? 'index.html' : ''}`;
  const [id = '', ...rest] = path.split('/');
  const other = archive.otherFolder(decodeURIComponent(id));
  const file = await (other === undefined ? fileBelow(root, path) : fileBelow(other, rest.join('/')));
  if (file === undefined) return send(response, notFound, method);
  response.writeHead(200, headersOf(typeOf(file.path), file.size));
  if (method === 'HEAD') response.end();
  else await pipeline(createReadStream(file.path, { end: Math.max(0, file.size - 1) }), response);
}

/** Prevents DNS rebinding, in which another site resolves its own name to loopback to read these files. */
function isKnownHost(requested: string | undefined, host: string | undefined): boolean {
  if (host === '*') return true;
  const name = requested?.replace(/:\d+$/, '');
  return name !== undefined && ['localhost', '127.0.0.1', '[::1]', host].includes(name);
}

function comparison(archive: Archive, requested: URLSearchParams): Reply {
  const find = (which: string): Compared | undefined => {
    const run = archive.run(requested.get(which) ?? '');
    return run?.summary === undefined ? undefined : { id: run.id, summary: run.summary };
  };
  const [before, after] = [find('before'), find('after')];
  if (before === undefined || after === undefined)
    return errorReply(404, 'Run not found. Select two runs from the list.');
  return page(renderComparison(before, after));
}

async function fileBelow(root: string, path: string): Promise<{ path: string; size: number } | undefined> {
  const [top, file] = await Promise.all([realpath(root), realpath(join(root, decodeURIComponent(path)))]);
  const inner = relative(top, file);
  if (inner === '' || inner.startsWith('..') || isAbsolute(inner)) return undefined;
  const found = await stat(file);
  return found.isFile() ? { path: file, size: found.size } : undefined;
}

const headersOf = (type: string, length: number): Record<string, string | number> => ({
  'content-type': `${type}; charset=utf-8`,
  'content-length': length,
  'cache-control': 'no-cache',
  'x-content-type-options': 'nosniff',
});

function send(response: ServerResponse, { status, type, text }: Reply, method: string | undefined): void {
  response.writeHead(status, headersOf(type, Buffer.byteLength(text)));
  response.end(method === 'HEAD' ? undefined : text);
}
