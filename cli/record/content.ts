/** Parses the body of a recorded request. */
import type { Json } from '../../harness/core/model/types.ts';
import { type Exchange, graphqlOf, jsonIn, typeOf } from './exchange.ts';

/** A file of an upload. Its content is not kept. */
export class Upload {
  readonly name: string;
  constructor(name: string) {
    this.name = name;
  }
}

type FieldValue = string | Upload;

/** A list repeats the field, and null leaves out one that the form has. */
export type Fields = Readonly<Record<string, FieldValue | readonly FieldValue[] | null>>;

export type Content =
  | { readonly kind: 'none'; readonly value: null }
  | { readonly kind: 'json' | 'graphql'; readonly value: Json }
  | { readonly kind: 'urlencoded' | 'multipart'; readonly value: Fields }
  | { readonly kind: 'text'; readonly value: string };

/** A longer text is a file, which does not belong into a flow. */
const maxTextLength = 10_000;

export async function contentOf(exchange: Exchange): Promise<Content> {
  const { body, headers } = exchange;
  if (body === '') return { kind: 'none', value: null };
  const json = jsonIn(body);
  if (json !== undefined) return { kind: graphqlOf(exchange) === undefined ? 'json' : 'graphql', value: json };
  const data = await new Response(body, { headers: { 'content-type': headers['content-type'] ?? '' } })
    .formData()
    .catch(() => undefined);
  if (data !== undefined)
    return { kind: typeOf(headers) === 'multipart/form-data' ? 'multipart' : 'urlencoded', value: fieldsOf(data) };
  const isFile = body.length > maxTextLength || body.includes('\0') || body.includes('\ufffd');
  return { kind: 'text', value: isFile ? 'example' : body };
}

function fieldsOf(data: FormData): Fields {
  const fields = [...new Set(data.keys())].flatMap((name) => {
    const values = data.getAll(name).flatMap((value): FieldValue[] => {
      if (typeof value === 'string') return [value];
      // A browser also sends a file field that was left empty.
      return value.name === '' ? [] : [new Upload(value.name)];
    });
    return values.length === 0 ? [] : [[name, values.length === 1 ? values[0] : values]];
  });
  return Object.fromEntries(fields);
}
