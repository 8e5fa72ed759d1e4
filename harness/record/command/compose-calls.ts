/** Notices that a suite calls `docker compose`, which does not know the run's containers. The call itself goes ahead. */
import { existsSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { shellWord } from '../../core/util/shell.ts';
import { runAtTheEnd } from './at-the-end.ts';

interface ComposeCalls {
  /** The suite's `PATH`. */
  readonly path: string;
  wereMade(): boolean;
  close(): Promise<unknown>;
}

/** By program: the shell's condition for a call of Compose. */
const conditions = { docker: '[ "$1" = compose ]', 'docker-compose': 'true' };

export function watchComposeCalls(): ComposeCalls {
  const folders = (process.env.PATH ?? '').split(delimiter);
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-path-'));
  const mark = join(folder, 'called');
  for (const [name, condition] of Object.entries(conditions)) {
    const program = folders.map((one) => resolve(one, name)).find(existsSync);
    if (program === undefined) continue;
    const lines = [
      '#!/bin/sh',
      `${condition} && : > ${shellWord(mark)}`,
      // The program may itself be a script that looks for the next one of its name.
      `PATH=${shellWord(folders.join(delimiter))} exec ${shellWord(program)} "$@"`,
    ];
    writeFileSync(join(folder, name), `${lines.join('\n')}\n`, { mode: 0o700 });
  }
  return {
    path: [folder, ...folders].join(delimiter),
    wereMade: () => existsSync(mark),
    close: runAtTheEnd('command -p rm -rf -- "$1"', folder),
  };
}
