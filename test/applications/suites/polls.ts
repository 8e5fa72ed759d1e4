/** Runs `pitchpole run -- node suite.mjs` in a copy of the polls application. */
import { once } from 'node:events';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { SuiteResult } from '#targets/catalogue/results';
import { provideImages } from '../../examples/images.ts';
import { root, run } from '../../testing/program.ts';

export async function runPolls(flags: readonly string[], variables: Record<string, string> = {}) {
  await provideImages(['node:lts-slim', 'postgres:15'], () => {});
  const parent = mkdtempSync(join(tmpdir(), 'pitchpole-suite-'));
  try {
    const [folder, modules] = [join(parent, 'polls'), join(root, 'node_modules')];
    cpSync(join(root, 'test/applications/suites/polls'), folder, { recursive: true });
    symlinkSync(modules, join(parent, 'node_modules'));
    const environment = { MODULES: modules, DB_PORT: String(await freePort()), ...variables };
    const { code, out, err } = await run(['run', ...flags, '--json', '--', 'node', 'suite.mjs'], folder, environment);
    if (out === '') throw new Error(err);
    const result: SuiteResult = JSON.parse(out);
    const verdicts = result.findings.flatMap(({ tests }) => tests[0]?.shown?.verdicts ?? []);
    const anomalies = verdicts.flatMap((verdict) => verdict.anomalies);
    return { code, out, err, anomalies, stored: textsIn(join(folder, '.pitchpole')) };
  } finally {
    rmSync(parent, { recursive: true });
  }
}

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

/** By the name of the file. */
function textsIn(folder: string): ReadonlyMap<string, string> {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return new Map(
    files.map(({ parentPath, name }) => {
      const bytes = readFileSync(join(parentPath, name));
      return [name, String(name.endsWith('.gz') ? gunzipSync(bytes) : bytes)];
    }),
  );
}
