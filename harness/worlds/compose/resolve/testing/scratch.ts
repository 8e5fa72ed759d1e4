/** Temporary Compose projects for tests. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';

/** Writes executable files into a folder that is removed after the test. Returns the path of the first. */
export function writeProject(files: Readonly<Record<string, string | Uint8Array>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-resolve-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content, { mode: 0o755 });
  }
  return join(folder, Object.keys(files)[0] ?? '');
}

/** A Compose file with one service, `a`, that has an image and the given lines. */
export const serviceWith = (...lines: string[]): string =>
  `services:\n  a:\n${['image: example/a', ...lines].map((line) => `    ${line}\n`).join('')}`;
