/** Recordings for tests. */
import { recordedConfig } from './config.ts';
import type { Exchange } from './exchange.ts';
import { flowOf } from './flow.ts';
import { selectRequests } from './requests.ts';

const textOf = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));
const typeOf = (value: unknown) => (typeof value === 'string' ? 'text/html' : 'application/json');

export function exchange(line: string, body: unknown, response: unknown, more: Partial<Exchange> = {}): Exchange {
  const [method = '', path = '', status = '200'] = line.split(' ');
  const type = body instanceof URLSearchParams ? 'application/x-www-form-urlencoded' : 'application/json';
  return {
    method,
    path,
    status: Number(status),
    body: body === null ? '' : body instanceof URLSearchParams ? String(body) : textOf(body),
    response: textOf(response),
    headers: { 'content-type': type, ...more.headers },
    responseHeaders: { 'content-type': typeOf(response), ...more.responseHeaders },
  };
}

export async function configOf(...recording: Exchange[]): Promise<string> {
  const recorded = flowOf('shop', (await selectRequests(recording)).requests);
  const text = recordedConfig('shop', [], recorded).text;
  return text.replace(/^import.*\n\n|\nexport default.*\n$/g, '');
}
