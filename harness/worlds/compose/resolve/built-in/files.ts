/** Reads YAML and env files as Compose does. Integers become bigints, so that none is rounded. */

import { readFileSync } from 'node:fs';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { isScalar, parseAllDocuments, visit } from 'yaml';
import { nestingProblemOf, tooDeep } from '#harness/core/util/input-limits';
import { hasOnlyCrLineEnds } from '#harness/core/util/lines';
import { isTooDeep } from '../../yaml-depth.ts';
import { isMapping, type Mapping, mapValues } from '../request.ts';
import { type Context, refuse, report, within } from './problems.ts';
import { interpolate } from './variables.ts';

function readBytes(file: string): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return refuse(code === 'ENOENT' ? 'does not exist' : `cannot be read (${code})`);
  }
}

export function readEnvFile(file: string): string {
  const bytes = readBytes(file);
  if (getBOMEncoding(bytes)?.startsWith('utf-16')) refuse('is UTF-16 (save it as UTF-8)');
  const text = new TextDecoder().decode(bytes);
  return hasOnlyCrLineEnds(text) ? refuse('has lines that end with a bare CR (save it with LF line ends)') : text;
}

export function readYaml(file: string, at: Context): Mapping {
  const bytes = readBytes(file);
  const decoder = new TextDecoder(getBOMEncoding(bytes) ?? undefined, { fatal: true });
  const text = orRefuse('is not UTF-8 text', () => decoder.decode(bytes));
  if (/(?![\t\n\r])[\p{Cc}\u2028\u2029]/u.test(text)) refuse('contains control characters');
  const source = text.replace(/\r\n?/g, '\n');
  if (isTooDeep(source)) refuse(tooDeep);
  const [document, second] = parseAllDocuments(source, {
    schema: 'failsafe',
    merge: true,
    // Unlike the default, this also rejects a second `<<`.
    uniqueKeys: (a, b) => isScalar(a) && isScalar(b) && a.source === b.source,
  });
  if (document === undefined) refuse('is empty');
  const [error] = document.errors;
  if (error !== undefined) refuse(`is not valid YAML: ${error.message.replace(/:?\n.*/s, '')}`);
  if (second !== undefined) report(at, 'has several YAML documents');
  visit(document, {
    Node(role, node) {
      const tag = node.tag?.replace('tag:yaml.org,2002:', '!!');
      if (tag !== undefined && !['!!str', '!!map', '!!seq', '!!merge'].includes(tag))
        report(at, `uses the tag \`${tag}\``);
      if (!isScalar(node) || typeof node.value !== 'string') return;
      // The parser adds a final line break to a block scalar even if the file ends without one. Compose does not.
      const endsFile = node.type?.startsWith('BLOCK') && node.range?.[1] === source.length;
      if (endsFile && /\S/.test(source.slice(source.lastIndexOf('\n')))) node.value = node.value.replace(/\n$/, '');
      if (node.type !== 'PLAIN' || tag !== undefined) return;
      const value = plainScalar(String(node.value));
      if (role !== 'key') node.value = value;
      else if (typeof value !== 'string') report(at, `has the key \`${node.value}\`, which must be quoted`);
    },
  });
  const root: unknown = orRefuse('has an invalid alias or merge', () => document.toJS({ maxAliasCount: 1e4 }));
  const problem = nestingProblemOf(root);
  if (problem !== undefined) refuse(problem);
  return isMapping(root) ? root : refuse('is not a mapping with `services`');
}

function orRefuse<T>(reason: string, action: () => T): T {
  try {
    return action();
  } catch {
    return refuse(reason);
  }
}

/** Go's YAML library mixes YAML 1.1 and 1.2: `010` is 8 and `1_000` is a number, but `yes` and `22:22` are strings. */
function plainScalar(text: string): unknown {
  if (/^(~|null|Null|NULL|)$/.test(text)) return null;
  if (/^(true|True|TRUE|false|False|FALSE)$/.test(text)) return text.toLowerCase() === 'true';
  if (/^([-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))$/.test(text)) return Number.NaN;
  if (/^\d{4}-\d\d?-\d\d?(([Tt]| +)\d\d?:\d\d?:\d\d?([.,]\d+)?(Z|[-+]\d\d:\d\d)?)?$/.test(text)) {
    // Only the usual spellings are converted. An invalid date is refused when it is used.
    const date = new Date(/^.{10}(T.{8}Z)?$/.test(text) ? text : Number.NaN);
    return date.toJSON()?.startsWith(text.slice(0, 10)) ? date : new Date(Number.NaN);
  }
  const number = /^[-+\d]/.test(text) ? text.replaceAll('_', '') : text.replace(/(?<=^\.[\d_]*\d)_(?=\d)/g, '');
  const [, sign, digits] = /^([-+]?)(0x[\da-f]+|0b[01]+|0o?[0-7]+|0|[1-9]\d*)$/i.exec(number) ?? [];
  if (digits !== undefined) {
    const integer = BigInt(digits.replace(/^0(?=\d)/, '0o')) * (sign === '-' ? -1n : 1n);
    if (integer >= -(2n ** 63n) && integer < 2n ** (sign === '' ? 64n : 63n)) return integer;
  }
  const isFloat = /^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i.test(number) && Number.isFinite(Number(number));
  return isFloat ? Number(number) : text;
}

/** Interpolates every string in a YAML value. Keys are left as they are. */
export function interpolateAll(value: unknown, at: Context): unknown {
  const child = (item: unknown, key: string | number) => within(at, key, (inner) => interpolateAll(item, inner));
  if (Array.isArray(value)) return value.map(child);
  if (isMapping(value)) return mapValues(value, child);
  return typeof value === 'string' ? interpolate(value, (name) => at.variables.get(name)) : value;
}
