/** A project that `new --client` has written, with its client built. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished } from 'vitest';
import { run } from '#test/testing/program';

export async function createProject(language: string, ...flags: string[]): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-client-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { code, err } = await run(['new', 'kv', '--client', language, ...flags], folder);
  expect(code, err).toBe(0);
  execFileSync('sh', ['client/build.sh'], { cwd: folder, stdio: 'pipe' });
  return folder;
}

/** With the client in Go, and `server.go` as the service. The variable BUG reaches the nodes. */
export async function createGoProject(image: string, ...flags: string[]): Promise<string> {
  const folder = await createProject('go', ...flags);
  const server = fileURLToPath(new URL('server.go', import.meta.url));
  execFileSync('go', ['build', '-o', 'bin/kv', server], { cwd: folder, env: { ...process.env, CGO_ENABLED: '0' } });
  edit(folder, 'pitchpole.config.ts', (text) =>
    text
      .replaceAll('debian:stable-slim', image)
      .replace('ports:', "environment: { BUG: process.env.BUG ?? '' }, ports:"),
  );
  return folder;
}

export function edit(folder: string, file: string, change: (text: string) => string): void {
  writeFileSync(join(folder, file), change(readFileSync(join(folder, file), 'utf8')));
}
