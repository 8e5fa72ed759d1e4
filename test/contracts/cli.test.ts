/** What `explain` and `new` print and write for contracts. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { storeTemplates } from '../../cli/scaffold/stores.ts';
import { runCli } from '../../cli/testing/run-cli.ts';
import { contracts } from '../../workloads/contracts/index.ts';
import { root } from '../testing/program.ts';

// The first test may have to compile the whole CLI.
vi.setConfig({ testTimeout: 120_000 });

const project = mkdtempSync(join(tmpdir(), 'pitchpole-contracts-'));
afterAll(() => rmSync(project, { recursive: true }));

test.each(['consensus/split-brain', 'consensus/log-compaction', 'cache/hot-key'])(
  '`explain %s` says what the table of patterns says',
  async (id) => {
    const rows = readFileSync(join(root, 'docs/reference/patterns.md'), 'utf8').split('\n');
    const answer = rows.find((row) => row.includes(id))?.split('|')[3];
    const { out } = await runCli(project, ['explain', id]);
    expect(out.replace(/\s+/g, ' ')).toContain(`in your implementation?${answer}`);
  },
);

test.each([...contracts.keys()])('the skeleton for %s loads', async (mechanism) => {
  const folder = join(project, mechanism);
  mkdirSync(folder);
  await runCli(folder, ['new', 'mine', '--implements', mechanism, '--image', 'mine']);
  const { code, out, err } = await runCli(folder, ['run', '--list']);
  expect([code, out + err]).toEqual([0, expect.stringMatching(/About [1-9]/)]);
});

test.each([...storeTemplates.keys()])(
  'the config for a %s has at most 20 lines, and the pattern crash-states',
  async (kind) => {
    const folder = join(project, kind);
    mkdirSync(folder);
    await runCli(folder, ['new', 'mine', '--implements', kind]);
    expect(readFileSync(join(folder, 'pitchpole.config.ts'), 'utf8').split('\n').length).toBeLessThanOrEqual(20);
    const { code, err } = await runCli(folder, ['run', '--list']);
    expect([code, err]).toEqual([0, expect.stringContaining('mine/crash-states')]);
  },
);
