/** Finds the types that a declaration names, so that a page can define or link each of them. */
import {
  type Declaration,
  declarationOf,
  fail,
  findDeclaration,
  fromRoot,
  keyOf,
  type Location,
  masked,
} from './source.ts';

type Code = Pick<Declaration, 'file' | 'code'>;

export const distinct = (types: readonly Declaration[]): Declaration[] => [
  ...new Map(types.map((type) => [keyOf(type), type])).values(),
];

/** A name such as `Finding` or `model.Finding`. */
const typeName = /\b(?:[a-z]\w*\.)?[A-Z]\w*/g;

/** Leaves out type parameters, and the types of TypeScript and Node.js. */
export const typesIn = ({ file, code }: Code): Declaration[] =>
  distinct([...new Set(masked(code).match(typeName))].flatMap((name) => findType({ file, name }) ?? []));

/** A contract's options get it from their schemas, without an import. */
const durationText = { file: fromRoot('harness/core/util/duration.ts'), name: 'DurationText' };

const findType = (at: Location): Declaration | undefined =>
  findDeclaration(at.name === durationText.name ? durationText : at);

/**
 * For each entry of a page, the types that it must define: those that it names, directly or through each other, and that are not
 * `known`. A type that several entries need goes to the one that reaches it in the fewest steps.
 */
export function supportingTypes(entries: readonly (readonly Code[])[], known: Iterable<string>): Declaration[][] {
  const seen = new Set(known);
  const found = entries.map((): Declaration[] => []);
  const queue = entries.flatMap((codes, entry) => codes.map((code) => ({ code, entry })));
  for (const { code, entry } of queue) {
    for (const type of typesIn(code).filter((one) => !seen.has(keyOf(one)))) {
      seen.add(keyOf(type));
      found[entry]?.push(type);
      queue.push({ code: type, entry });
    }
  }
  return found;
}

/** The declaration as a page shows it: each type has its name on the page, and `(typeof outcomes)[number]` is spelled out. */
export function print({ file, comment = '', code }: Declaration, nameOf = (type: Declaration) => type.name): string {
  const mask = masked(code);
  const renamed = code.replace(typeName, (name, index: number) => {
    const type = mask.startsWith(name, index) ? findDeclaration({ file, name }) : undefined;
    return type === undefined ? name : nameOf(type);
  });
  return comment + renamed.replace(/\(typeof (\w+)\)\[number\]/g, (_, name: string) => unionOf({ file, name }));
}

function unionOf(list: Location): string {
  const [, items = ''] = /= \[((?:\s*'[^']*',?)+)\s*\] as const/.exec(declarationOf(list).code) ?? [];
  return items.match(/'[^']*'/g)?.join(' | ') ?? fail(list, 'is not a list of strings');
}
