/**
 * Consul's two formats, HCL and JSON. One parser reads both, because they differ only in punctuation. A key inside a block is
 * named with a dot: `performance.raft_multiplier`. A list is one value.
 */
import { withLastLine } from '#harness/configuration/text';
import type { ConfigSetting, ParsedSetting, Syntax, TextSpan } from '#harness/core/model/configuration';

interface Token extends TextSpan {
  readonly text: string;
}

/** No setting has a longer path. The limit keeps the time linear on malformed text. */
const maxDepth = 32;

/** Comments, strings, here-documents, punctuation and bare words. One that is not closed takes the rest of its line or file. */
const token =
  /#.*|\/\/.*|\/\*[\s\S]*?(?:\*\/|$)|"(?:[^"\\\n]|\\.)*"?|<<-?(\w+)[\s\S]*?(?:\n[ \t]*\1|$)|[{}[\]=:,]|[^\s{}[\]=:,"#]+/g;

const tokensOf = (text: string): Token[] =>
  [...text.matchAll(token)]
    .filter(([match]) => !/^(#|\/[/*]|,)/.test(match))
    .map(({ 0: match, index }) => ({ text: match, start: index, end: index + match.length }));

const unquoted = (text: string): string => text.replace(/^"(.*)"$/, '$1').replace(/\\(["\\])/g, '$1');

interface Parsed {
  readonly settings: ParsedSetting[];
  /** The offset after each opening brace, by the block's name. The outermost brace of JSON has the name ''. */
  readonly blocks: Map<string, number>;
}

/** Undefined if the text is malformed. */
function parse(text: string): Parsed | undefined {
  const parsed: Parsed = { settings: [], blocks: new Map() };
  const tokens = tokensOf(text).values();
  const open: string[][] = [];
  const inJson = isJson(text);
  let keys: Token[] = [];
  let isAssigned = false;
  for (const next of tokens) {
    const path = [...open.flat(), ...keys.map((key) => unquoted(key.text))];
    if (path.length + open.length > maxDepth) return undefined;
    if (next.text === '=' || next.text === ':') {
      isAssigned = true;
      continue;
    }
    if (next.text === '{') {
      open.push(path.slice(open.flat().length));
      parsed.blocks.set(path.join('.'), next.end);
    } else if (next.text === '}') {
      if (open.pop() === undefined || keys.length > 0) return undefined;
    } else if (isAssigned) {
      const [key, end] = [keys[0], next.text === '[' ? endOfList(tokens) : next.end];
      if (key === undefined || keys.length > 1 || end === undefined) return undefined;
      const value = unquoted(text.slice(next.start, end));
      const section = key.text.startsWith('"') && inJson ? { section: json } : {};
      parsed.settings.push({ name: path.join('.'), value, start: key.start, end, ...section });
    } else {
      keys.push(next);
      continue;
    }
    [keys, isAssigned] = [[], false];
  }
  return open.length === 0 && keys.length === 0 ? parsed : undefined;
}

function endOfList(tokens: Iterator<Token, undefined>): number | undefined {
  for (let depth = 1; ;) {
    const { value } = tokens.next();
    depth += Number(value?.text === '[') - Number(value?.text === ']');
    if (value === undefined || depth === 0) return value?.end;
  }
}

/** The section of every setting in a JSON file. It tells `format` which punctuation to use. */
const json = 'JSON';

/** Consul chooses the format by the name of the file. */
export const formatOf = ([first]: readonly ConfigSetting[]): string => (first?.file.endsWith('.json') ? 'json' : 'hcl');

export const isJson = (text: string): boolean => /^\s*\{/.test(text);

/** The text of a setting, inside new blocks for all but the last of the keys. */
function entry([key = '', ...inner]: readonly string[], value: string, inJson: boolean): string {
  const literal = /^(true|false|-?\d+|\[.*\])$/.test(value) ? value : JSON.stringify(value);
  const content = inner.length === 0 ? literal : `{ ${entry(inner, value, inJson)} }`;
  return inJson ? `"${key}": ${content}` : `${key} = ${content}`;
}

export const syntax: Syntax = {
  parse: (text) => parse(text)?.settings ?? [],
  format: (name, value, existing) =>
    entry(name.split('.').slice(existing === undefined ? 0 : -1), value, existing?.section === json),
  // Consul refuses a repeated block, so the setting goes into the innermost one that exists.
  add(text, name, value) {
    const [keys, blocks] = [name.split('.'), parse(text)?.blocks];
    for (let depth = keys.length - 1; depth >= 0; depth--) {
      const at = blocks?.get(keys.slice(0, depth).join('.'));
      if (at === undefined) continue;
      const comma = isJson(text) && !/^\s*\}/.test(text.slice(at)) ? ',' : '';
      return `${text.slice(0, at)} ${entry(keys.slice(depth), value, isJson(text))}${comma} ${text.slice(at)}`;
    }
    return withLastLine(text, entry(keys, value, false));
  },
  keyOf: ({ name, value }) => (value.startsWith('[') || /^(service|check)s?\./.test(name) ? undefined : name),
  secretsOf: ({ name, value }) =>
    /^encrypt$|(^|[._])(token|private_key)$|\.tokens\./.test(name)
      ? [value]
      : [...value.matchAll(/(?:secret|token|key)\w{0,64}"?\s*[=:]\s*"?([^\s",]+)/g)].map(([, secret = '']) => secret),
};
