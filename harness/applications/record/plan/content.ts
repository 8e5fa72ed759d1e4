/** Parses the body of a recorded request. */
import type { Json } from '#harness/core/model/types';
import { type Exchange, graphqlOf, jsonIn, typeOf } from '../capture/exchange.ts';

/** A file that the client sent. */
export class Upload {
  readonly name: string;
  readonly type: string;
  readonly bytes: Uint8Array;
  constructor(name: string, type: string, bytes: Uint8Array) {
    this.name = name;
    this.type = type;
    this.bytes = bytes;
  }
}

type FieldValue = string | Upload;

/** A list repeats the field, and null leaves out one that the form has. */
export type Fields = Readonly<Record<string, FieldValue | readonly FieldValue[] | null>>;

export type Content =
  | { readonly kind: 'none'; readonly value: null }
  | { readonly kind: 'json' | 'graphql'; readonly value: Json }
  | { readonly kind: 'urlencoded' | 'multipart'; readonly value: Fields }
  | { readonly kind: 'text'; readonly value: string }
  | { readonly kind: 'file'; readonly value: Upload };

/** A longer text is a file, which does not belong into the config. */
const maxTextLength = 10_000;

export async function contentOf(exchange: Exchange): Promise<Content> {
  const { body, headers, bytes = Buffer.from(body) } = exchange;
  if (bytes.length === 0) return { kind: 'none', value: null };
  const json = jsonIn(body);
  if (json !== undefined) return { kind: graphqlOf(exchange) === undefined ? 'json' : 'graphql', value: json };
  const data = await new Response(Buffer.from(bytes), { headers: { 'content-type': headers['content-type'] ?? '' } })
    .formData()
    .catch(() => undefined);
  const type = typeOf(headers);
  if (data !== undefined)
    return { kind: type === 'multipart/form-data' ? 'multipart' : 'urlencoded', value: await fieldsOf(data) };
  const isFile = exchange.bytes !== undefined || body.length > maxTextLength || body.includes('\0');
  return isFile ? { kind: 'file', value: new Upload('body', type, bytes) } : { kind: 'text', value: body };
}

async function fieldsOf(data: FormData): Promise<Fields> {
  const fields = new Map<string, FieldValue[]>();
  for (const [name, value] of data) {
    // A browser also sends a file field that was left empty.
    if (typeof value !== 'string' && value.name === '') continue;
    const kept =
      typeof value === 'string' ? value : new Upload(value.name, value.type, new Uint8Array(await value.arrayBuffer()));
    fields.set(name, [...(fields.get(name) ?? []), kept]);
  }
  return Object.fromEntries(
    [...fields].map(([name, values]) => [name, values.length === 1 ? (values[0] ?? '') : values]),
  );
}
