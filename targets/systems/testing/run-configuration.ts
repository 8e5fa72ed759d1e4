/** Runs `pitchpole run` with configuration files in a temporary folder, and returns the answers. */
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { runCli } from '#cli/testing/run-cli';
import type { SuiteResult } from '../../catalogue/results.ts';

/** A folder with a copy of `examples/configurations/<system>` and the given files. It is removed after the test. */
export function folderWith(files: Readonly<Record<string, string | Uint8Array>>, system?: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-configuration-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  if (system !== undefined) {
    cpSync(new URL(`../../../examples/configurations/${system}`, import.meta.url), folder, { recursive: true });
  }
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}

/** @param words the arguments of `pitchpole run` */
export async function runConfiguration(folder: string, ...words: readonly string[]) {
  const { code, out, err } = await runCli(folder, ['run', ...words, '--json']);
  const { configuration: report } = JSON.parse(out || '{}') as SuiteResult;
  if (report === undefined) throw new Error(`exit code ${code} without a report: ${err}`);
  const outcomes = Object.fromEntries(report.guarantees.map(({ guarantee, outcome }) => [guarantee, outcome]));
  return { code, report, outcomes, json: out };
}
