/** Decides which values must differ in each run of the flow, and derives them from `key`. */
import { code, identifier, joined, type Part } from './code.ts';

const uuid = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;
const uniqueFields = /(name|title|slug|email|emailaddress|login|handle|sku|upc|key|ref|reference|label)\]?$|^_?id$/i;
/** These name something that exists. */
const otherFields = /^(operation|class|type|field|file|host)_?name$/i;

export function mustBeUnique(field: string, text: string): boolean {
  // `id` is the client's choice, but `ownerId` refers to something else.
  if (uuid.test(text))
    return !/[a-z](Id|_id)s?$/.test(field) || /request|client|transaction|event|message/i.test(field);
  const one = field.replace(/(?<=name|email)s$/i, '');
  return uniqueFields.test(one) && !otherFields.test(one) && !/^\d+$|\//.test(text);
}

/** What stands for a value. @param count the number of values that have a fresh name already */
export function freshName(text: string, count: number): Part {
  const key = identifier('key');
  if (uuid.test(text)) return code`${identifier('uuid')}(${key}, ${count})`;
  return joined([key, count === 0 ? '' : `-${count + 1}`, /^\S+@\S+$/.test(text) ? '@example.com' : '']);
}
