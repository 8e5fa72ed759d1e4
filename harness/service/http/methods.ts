/** `get`, `post` and their like: how they encode a body and read the response. */
import { parseExactly, withPlainDigits, writeBigInts } from '../../core/history/exact-json.ts';
import type { Json } from '../../core/model/types.ts';
import { StatusError } from './errors.ts';
import { type HttpHeaders, mergeHeaders, type Reply } from './request.ts';
import type { HttpRequests } from './session.ts';

export function requestsOver(
  send: (path: string, request: RequestInit) => Promise<Reply>,
  hasExactIntegers: boolean,
): Pick<HttpRequests, 'get' | 'put' | 'post' | 'patch' | 'delete'> {
  const parse = hasExactIntegers ? parseWithDigits : JSON.parse;
  const parseBody = async (response: Reply): Promise<Json> => {
    const text = await response.text();
    try {
      return text === '' ? null : parse(text);
    } catch {
      return text;
    }
  };
  const withBody =
    (method: string) =>
    async <Body>(path: string, body?: unknown, headers: HttpHeaders = {}): Promise<Body> => {
      const { type, ...content } = encoded(body);
      const all = mergeHeaders(type === undefined ? {} : { 'content-type': type }, headers);
      return (await parseBody(await send(path, { method, headers: all, ...content }))) as Body;
    };
  return {
    async get<Body>(path: string, headers: HttpHeaders = {}) {
      try {
        return (await parseBody(await send(path, { headers }))) as Body;
      } catch (error) {
        if (error instanceof StatusError && error.status === 404) return null as Body;
        throw error;
      }
    },
    put: withBody('PUT'),
    post: withBody('POST'),
    patch: withBody('PATCH'),
    delete: (path, headers) => withBody('DELETE')(path, undefined, headers),
  };
}

const parseWithDigits = (text: string): Json =>
  /\d{16}/.test(text) ? withPlainDigits(parseExactly(text) as Json) : (JSON.parse(text) as Json);

function encoded(body: unknown): { readonly type?: string; readonly body?: string | FormData | Blob } {
  if (body === undefined) return {};
  if (body instanceof FormData || body instanceof Blob) return { body };
  if (body instanceof URLSearchParams) return { type: 'application/x-www-form-urlencoded', body: String(body) };
  return { type: 'application/json', body: writeBigInts(body) };
}
