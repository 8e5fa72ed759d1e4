/** The reference is generated from the nemeses' doc comments, so they must list exactly the accepted options. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { nemeses } from './index.ts';

const folder = new URL('.', import.meta.url);
const sources = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.ts') && !/\.(test|fixture)\.ts$/.test(file))
  .map((file) => readFileSync(new URL(file, folder), 'utf8'));

/** The nearest doc comment above the definition: its own, or the header of a file with one nemesis. */
function docCommentOf(name: string): string {
  const definition = new RegExp(`(?:name: |Nemesis\\(\\s*)'${name}'`);
  const source = sources.find((text) => definition.test(text)) ?? '';
  return [...source.slice(0, source.search(definition)).matchAll(/\/\*\*\n.*?\*\//gs)].at(-1)?.[0] ?? '';
}

test.each(Object.values(nemeses))('$name documents each option with its default', ({ name, options = [] }) => {
  const documented = [...docCommentOf(name).matchAll(/^ +\* - `(\w+)`: .+\. Default: .+\.$/gm)];
  expect(documented.map(([, option]) => option).sort()).toEqual([...new Set(options)].sort());
});
