/**
 * Extracts the steps of a tutorial in docs/guides: "Create `path`:" before a code block, "Change `path`:" before a diff,
 * "Add to `path`:" before an index entry and its import, and commands: the lines of `sh` blocks, and `$ ` lines in other blocks.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './program.ts';

export type PageStep =
  | { readonly kind: 'create' | 'change' | 'add'; readonly path: string; readonly text: string }
  | { readonly kind: 'command'; readonly text: string };

const kinds = { Create: 'create', Change: 'change', 'Add to': 'add' } as const;

/** The code blocks of a guide that are in one language. */
export function examplesOf(page: string, language = 'ts'): string[] {
  const text = readFileSync(join(root, 'docs/guides', page), 'utf8');
  return [...text.matchAll(/^```(\w+)\n(.*?)^```$/gms)].flatMap(([, name, code = '']) =>
    name === language ? code : [],
  );
}

export function stepsOf(page: string): PageStep[] {
  const text = readFileSync(join(root, 'docs/guides', page), 'utf8');
  const blocks = text.matchAll(/(?:(Create|Change|Add to) `([^`]+)`:\n\n)?^ *```(\w*)\n(.*?)^ *```$/gms);
  return [...blocks].flatMap(([, verb, path, language, body = '']): PageStep[] => {
    if (verb !== undefined && path !== undefined)
      return [{ kind: kinds[verb as keyof typeof kinds], path, text: body }];
    const lines = body.replace(/ *\\\n */g, ' ').replace(/(^| +)# .*/gm, '');
    const commands = lines.match(language === 'sh' ? /\S.*/g : /(?<=^ *\$ ).+/gm) ?? [];
    return commands.map((command) => ({ kind: 'command', text: command }));
  });
}
