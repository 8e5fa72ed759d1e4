/** A stored search opens and is reported, on any host and without its config. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { runCli } from '#cli/testing/run-cli';
import { readHistory } from '#harness/histories/history-file';
import { readSuite } from '#targets/catalogue/read-suite';
import { restoreRun } from '../records.ts';
import { restoreSearch, storedRun, storedSearches } from './stored.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-searches-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe.each(storedSearches)('the stored search $record', (search) => {
  const restored = restoreSearch(search, folder);

  it.each(Object.entries(search.histories))('has all of the history %s', (name, anomalies) => {
    const run = storedRun(restored, name);
    const { history, torn } = readHistory(run.file);
    expect(run.anomalies.toSorted()).toEqual(anomalies);
    expect([torn, history.operations.length]).toEqual([undefined, run.operations]);
    expect(run.history).toEqual(history);
  });

  if (!search.record.endsWith(search.kind)) return;

  it('is reported with the steps of its failure', async () => {
    expect(await runCli(folder, ['report', restored])).toMatchObject({ code: 0, err: '' });
    const page = (name: string): string => readFileSync(join(restored, `${name}.html`), 'utf8');
    expect(page('unsynced-generated')).toContain('Round 1 (');
    expect(page('synced-generated')).toMatch(/No violation in \d+ trials/);
    expect(page('index')).toContain('unsynced/generated');
  });
});

it('the shards that 1fec833c stored can be merged', async () => {
  const shards = [1, 2].map((shard) => restoreRun(`1fec833c-shard-${shard}`, folder));
  const { err } = await runCli(folder, ['merge', ...shards, '--results', 'merged']);
  expect(readSuite(join(folder, 'merged')).findings[0]?.tests[0]?.search?.trials, err).toBe(21);
});
