/**
 * Sends a request straight to the connection pool of `fetch`, whose web streams take most of a busy controller's CPU time. The
 * headers and the errors are those of `fetch`.
 */

import type { PlainRequest } from '../../core/model/target.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { answerTooLarge, maxAnswerBytes } from '../../core/util/input-limits.ts';
import { responseText } from '../../worlds/common/response-text.ts';
import type { HttpHeaders, Reply } from './request.ts';

export interface Dispatcher {
  dispatch(options: { readonly headers: HttpHeaders; readonly body?: unknown }, handler: object): boolean;
}

/** The pool for one version of undici's handlers. It is undefined until Node.js has loaded `fetch`. */
export const poolOf = (version: 1 | 2): Dispatcher | undefined =>
  Reflect.get(globalThis, Symbol.for(`undici.globalDispatcher.${version}`));

const defaultHeaders = {
  accept: '*/*',
  'accept-language': '*',
  'sec-fetch-mode': 'cors',
  'user-agent': 'node',
  'accept-encoding': 'gzip, deflate',
};

type Body = { readonly kind: 'whole'; readonly bytes: Buffer } | { readonly kind: 'broken'; readonly error: Error };

/** Resolves when the headers have arrived. Like `fetch`, it repeats the request once after HTTP 421. */
export async function viaPool(pool: Dispatcher, request: PlainRequest): Promise<Reply> {
  const deadline = performance.now() + request.timeoutMs;
  const reply = await dispatch(pool, request);
  if (reply.status !== 421) return reply;
  return dispatch(pool, { ...request, timeoutMs: Math.max(1, Math.ceil(deadline - performance.now())) });
}

const dispatch = (pool: Dispatcher, { url, method, headers, body, timeoutMs }: PlainRequest): Promise<Reply> =>
  new Promise((resolve, reject) => {
    const parts: Buffer[] = [];
    let size = 0;
    let endBody: ((body: Body) => void) | undefined;
    let abort: ((reason: Error) => void) | undefined;
    let timeout: Error | undefined;
    const fail = (error: Error): void => (endBody === undefined ? reject(error) : endBody({ kind: 'broken', error }));
    const timer = setTimeout(() => {
      timeout = new DOMException('The operation was aborted due to timeout', 'TimeoutError');
      fail(timeout);
      abort?.(timeout);
    }, timeoutMs).unref();
    const request = {
      origin: url.origin,
      path: url.pathname + url.search,
      method,
      headers: { ...defaultHeaders, ...headers },
      body,
    };
    pool.dispatch(request, {
      onConnect(abortRequest: (reason: Error) => void) {
        abort = abortRequest;
        if (timeout !== undefined) abort(timeout);
      },
      onHeaders(status: number, namesAndValues: readonly Buffer[]) {
        if (status < 200) return;
        const ended = new Promise<Body>((end) => {
          endBody = end;
        });
        resolve(replyOf(url, status, namesAndValues, ended));
      },
      onData(bytes: Buffer) {
        size += bytes.length;
        if (size <= maxAnswerBytes) return void parts.push(bytes);
        const error = answerTooLarge();
        fail(error);
        abort?.(error);
      },
      onComplete() {
        clearTimeout(timer);
        endBody?.({ kind: 'whole', bytes: Buffer.concat(parts) });
      },
      onError(cause: Error) {
        clearTimeout(timer);
        fail(new TypeError(endBody === undefined ? 'fetch failed' : 'terminated', { cause }));
      },
    });
  });

function replyOf(url: URL, status: number, namesAndValues: readonly Buffer[], ended: Promise<Body>): Reply {
  const texts = namesAndValues.map((bytes) => bytes.toString('latin1'));
  const headers = new Headers();
  for (let at = 0; at < texts.length; at += 2) headers.append(texts[at] as string, texts[at + 1] as string);
  const text = async (): Promise<string> => {
    const body = await ended;
    if (body.kind === 'broken') throw body.error;
    try {
      return responseText(body.bytes, headers.get('content-encoding') ?? '');
    } catch (cause) {
      throw cause instanceof HarnessError ? cause : new TypeError('terminated', { cause });
    }
  };
  return { status, ok: status < 300, headers, redirected: false, url: url.href, text };
}
