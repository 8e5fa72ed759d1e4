/** The manual keeps its links whole, and to the field's words. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const root = fileURLToPath(new URL('..', import.meta.url));
const pages = [
  'README.md',
  'CONTRIBUTING.md',
  ...readdirSync(join(root, 'docs'), { recursive: true }).map((name) => `docs/${name}`),
].filter((name) => name.endsWith('.md'));
const textOf = (path: string): string => readFileSync(path, 'utf8');
const withoutCode = (text: string): string => text.replace(/^```.*?^```/gms, '').replace(/`[^`]*`/g, '');

/** As GitHub makes them: the heading in small letters, without punctuation, with hyphens. */
const anchorsOf = (text: string): string[] =>
  [...text.replace(/^```.*?^```/gms, '').matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replace(/ /g, '-'),
  );

it.each(pages)('%s: every link leads somewhere', (page) => {
  const broken = [...withoutCode(textOf(join(root, page))).matchAll(/\]\(([^)\s]+)\)/g)].flatMap(([, link = '']) => {
    if (/^[a-z]+:/.test(link)) return [];
    const [path = '', anchor] = link.split('#');
    const file = path === '' ? join(root, page) : resolve(root, dirname(page), path);
    if (!existsSync(file)) return [link];
    return anchor === undefined || anchorsOf(textOf(file)).includes(anchor) ? [] : [link];
  });
  expect(broken).toEqual([]);
});

/** Words that the project once had for itself, where readers know others (`lint/words.grit` looks at the code). */
const privateWords =
  /\b(twins?|weathers?|strikes?|struck|blows?|mend(s|ed|ing)?|injur(y|ies)|br(eed|ed)|broods?|stor(y|ies)|tales?|doors?|ledgers?|agendas?|guests?|rooms?|crews?|rosters?|lookouts?|scuttle)\b/gi;

it.each(pages)("%s: uses the field's words", (page) => {
  expect(withoutCode(textOf(join(root, page))).match(privateWords) ?? []).toEqual([]);
});
