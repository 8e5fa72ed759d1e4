/** Lets `races` see the request that a step sends, and send it with its items in another order, or with a lower number. */
import { parseExactly, writeBigInts } from '../../core/history/exact-json.ts';
import type { RequestEdit } from '../../core/model/flow-step.ts';
import type { Json } from '../../core/model/types.ts';
import { perRun } from '../context.ts';
import { mergeHeaders } from '../http/request.ts';
import { replaceAt, valueAt } from '../json.ts';

/** The URL in pieces, and the fields of a JSON body or a form. */
type Parts = { readonly url: readonly string[]; readonly body: Json };

export interface Sent {
  /** Of the request that writes. */
  parts?: Parts;
  /** The names of the steps whose outputs it has read. */
  readonly uses: ReadonlySet<string>;
}

/** By step: what its latest probe sent. It is not masked, so it must stay out of histories and reports. */
export const lastSent = perRun(() => new Map<string, Sent>());

const isForm = ({ headers }: RequestInit): boolean =>
  mergeHeaders(headers)['content-type']?.includes('urlencoded') === true;

export const partsOf = (path: string, request: RequestInit): Parts => ({
  url: path.split(/([/?&=])/),
  body: fieldsOf(request),
});

function fieldsOf(request: RequestInit): Json {
  if (typeof request.body !== 'string') return null;
  if (isForm(request)) {
    const form = new URLSearchParams(request.body);
    return Object.fromEntries([...form.keys()].map((name) => [name, form.getAll(name)]));
  }
  try {
    return parseExactly(request.body) as Json;
  } catch {
    return null;
  }
}

export function edited(path: string, request: RequestInit, edit: RequestEdit): [string, RequestInit] {
  const parts = partsOf(path, request);
  const values = edit.at.map((place) => valueAt(parts, place));
  if (values.includes(undefined)) return [path, request];
  const { url, body } = replaceAt(parts, edit.at, (old) => {
    if (edit.do === 'reverse') return Array.isArray(old) ? old.toReversed() : old;
    const value = edit.do === 'set' ? edit.to : values.pop();
    return typeof old === 'number' ? Number(value) : typeof old === 'string' ? String(value) : value;
  }) as Parts;
  if (body === null) return [url.join(''), request];
  return [url.join(''), { ...request, body: isForm(request) ? formOf(body) : writeBigInts(body) }];
}

function formOf(fields: Json): string {
  const form = new URLSearchParams();
  for (const [name, values] of Object.entries(fields as Record<string, string[]>))
    for (const value of values) form.append(name, value);
  return String(form);
}
