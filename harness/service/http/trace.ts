/** Reports a request and its response to the run's trace. */
import type { RequestObserver } from '../../core/trace/trace.ts';
import type { Reply } from './request.ts';

/** Streams and files are not read, because that would consume them. */
export function bodyText(body: RequestInit['body']): string | undefined {
  if (body === undefined || body === null) return undefined;
  return typeof body === 'string' || body instanceof URLSearchParams ? String(body) : '(not text)';
}

/**
 * Reports the body when the operation reads it. Reading a clone instead would keep a stream open that the operation has
 * cancelled.
 */
export function observeResponse(response: Reply, observer: RequestObserver, explain: (error: unknown) => string): void {
  observer.responded(response.status, [...response.headers]);
  const readText = response.text.bind(response);
  const text = async (): Promise<string> => {
    try {
      const body = await readText();
      observer.read(body);
      return body;
    } catch (error) {
      observer.failed(explain(error));
      throw error;
    }
  };
  const json = async (): Promise<unknown> => JSON.parse(await text());
  Object.defineProperties(response, { text: { value: text }, json: { value: json } });
}
