/** Lists the fields of a type, including those that it gets from other types. */
import { type Declaration, declarationOf, fail, findDeclaration, type Location, masked, parseDoc } from './source.ts';

export interface Member extends Location {
  readonly type: string;
  readonly isRequired: boolean;
  readonly text: string;
  /** The type that declares it. */
  readonly owner: Declaration;
}

/** The members of an interface or a type alias: its own, and then the inherited ones. A union has none. */
export function membersOf(at: Location): Member[] {
  const owner = declarationOf(at);
  const { code } = owner;
  if (code.startsWith('type ')) return membersIn(split(code.slice(0, -1), /=(?!>)/g)[1] ?? '', owner);
  if (!code.startsWith('interface ')) fail(at, 'is not a type');
  const body = outermost(code).indexOf('{');
  const [, parents = ''] = split(code.slice(0, body), /\bextends\b/g);
  return merged([code.slice(body), ...split(parents, /,/g)], owner);
}

function membersIn(type: string, owner: Declaration): Member[] {
  if (/\||=>/.test(outermost(type))) return [];
  const parts = split(type, /&/g);
  if (parts.length > 1) return merged(parts, owner);
  if (/^\{ *\}$/.test(outermost(type))) return split(type.slice(1, -1), /;/g).flatMap((one) => parseMember(one, owner));
  const [, name = '', list = ''] = /^([\w.]+)(?:<(.*)>)?$/s.exec(type) ?? [];
  const [base = '', second = ''] = split(list, /,/g);
  switch (name) {
    case '':
      return [];
    case 'Pick':
    case 'Omit': {
      const keys = keysIn(second, owner);
      return membersIn(base, owner).filter((member) => keys.includes(member.name) === (name === 'Pick'));
    }
    case 'Partial':
    case 'Required':
      return membersIn(base, owner).map((member) => ({ ...member, isRequired: name === 'Required' }));
    case 'Readonly':
    case 'Replace':
      return membersIn(base, owner);
    default: {
      const parent = findDeclaration({ file: owner.file, name });
      return parent === undefined ? [] : membersOf(parent);
    }
  }
}

/** The first member of each name wins. */
const merged = (types: readonly string[], owner: Declaration): Member[] =>
  types
    .flatMap((type) => membersIn(type, owner))
    .filter((member, index, all) => all.findIndex(({ name }) => name === member.name) === index);

const keysIn = (union: string, owner: Declaration): string[] =>
  split(union, /\|/g).map((key) => /^'(.+)'$/.exec(key)?.[1] ?? fail(owner, `must spell out the keys of \`${key}\``));

/** Returns nothing for an index signature or a call signature, which has no name. */
function parseMember(source: string, owner: Declaration): Member[] {
  const start = masked(source).search(/\S/);
  const [, name, optional, type = ''] = /^(?:readonly )?(\w+)(\?)?(?::|(?=[(<]))(.+)/s.exec(source.slice(start)) ?? [];
  if (name === undefined) return [];
  const text = parseDoc(/\/\*\*.*\*\//s.exec(source.slice(0, start))?.[0]).text;
  const plain = type.replace(/\s+/g, ' ').replace(/^ |readonly | \| undefined/g, '');
  return [{ name, type: plain, isRequired: optional === undefined, text, file: owner.file, owner }];
}

/** Replaces all that is inside brackets with spaces: `A<B, C>, D` becomes `A<    >, D`. */
function outermost(code: string): string {
  let depth = 0;
  return masked(code).replace(/=>|./gs, (token) => {
    if (')]}>'.includes(token)) depth--;
    const shown = depth === 0 ? token : ' '.repeat(token.length);
    if ('([{<'.includes(token)) depth++;
    return shown;
  });
}

/** Splits at the separators that are outside all brackets, comments and strings. */
function split(code: string, separator: RegExp): string[] {
  const matches = [...outermost(code).matchAll(separator)];
  const starts = [0, ...matches.map(({ 0: text, index }) => index + text.length)];
  return starts.map((start, part) => code.slice(start, matches[part]?.index).trim()).filter(Boolean);
}
