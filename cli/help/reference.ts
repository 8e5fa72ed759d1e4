/**
 * Reads the generated pages in `docs/reference`, which the package ships, so that `list` and `explain` say the same as the
 * manual. Each entry of a page is a section with the heading "### `name`".
 */
import { readFileSync } from 'node:fs';
import type { Registry } from '../../controller/build-registry.ts';
import { checkers, nemeses, workloads } from '../../targets/built-ins.ts';

const builtIns = { nemeses, workloads, checkers };

export type Kind = keyof typeof builtIns;

const folder = new URL(
  import.meta.url.endsWith('.ts') ? '../../docs/reference/' : '../../../docs/reference/',
  import.meta.url,
);

/** The Markdown of each entry, by name. */
export function readReference(kind: Kind): ReadonlyMap<string, string> {
  const page = readFileSync(new URL(`${kind}.md`, folder), 'utf8');
  const sections = page.split(/^(?=#+ )/m).map((section) => /^### `([^`]+)`\n(.*)/s.exec(section));
  return new Map(sections.flatMap((match) => (match ? [[match[1] ?? '', match[2]?.trim() ?? '']] : [])));
}

export const firstSentence = (markdown: string): string => /^.*?\.(?= [A-Z`]|$)|^.*/m.exec(markdown)?.[0] ?? '';

/** False for a definition of the config file, even if it replaces a built-in one of the same name. */
export function isBuiltIn(kind: Kind, name: string, registry: Registry): boolean {
  const definitions: Readonly<Record<string, unknown>> = builtIns[kind];
  return definitions[name] === registry[kind][name];
}

/** A checker factory has no description at run time. */
export const ownCheckerText = 'Defined in the config file.';
