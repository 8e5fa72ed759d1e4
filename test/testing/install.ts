/** Installs the package into another project, as a user would. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sameSeed } from './program.ts';

const environment = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^(npm_|PITCHPOLE_(?!OFFLINE$))/.test(name)),
);

export const inside = (cwd: string, command: string, ...words: string[]): string =>
  execFileSync(command, words, {
    cwd,
    encoding: 'utf8',
    env: { ...environment, ...sameSeed },
    stdio: ['ignore', 'pipe', 'pipe'],
  });

export function install(into: string, ...words: string[]): void {
  mkdirSync(into);
  writeFileSync(join(into, 'package.json'), '{ "name": "elsewhere", "private": true, "type": "module" }\n');
  inside(into, 'npm', 'install', '--no-audit', '--no-fund', '--prefer-offline', ...words);
}

/** Each subpath of the package, with a function to import from it. */
export const exported = {
  pitchpole: 'defineConfig',
  'pitchpole/generators': 'stagger',
  'pitchpole/sim': 'openJournal',
  'pitchpole/test': 'holds',
  'pitchpole/porcupine-ts': 'checkOperations',
  'pitchpole/porcupine-ts/workers': 'checkInWorkers',
  'pitchpole/elle-ts': 'checkListAppend',
};
