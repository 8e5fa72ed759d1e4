/** What `explain` and `new` print and write for contracts. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { storeTemplates } from '../../cli/scaffold/stores.ts';
import { runCli } from '../../cli/testing/run-cli.ts';
import { contracts } from '../../workloads/contracts/index.ts';

// The first test may have to compile the whole CLI.
const project = mkdtempSync(join(tmpdir(), 'pitchpole-contracts-'));
afterAll(() => rmSync(project, { recursive: true }));

test.each([
  ['consensus/split-brain', /Yes, with `consensus`\..* `leader-hands-over` needs the hook `transfer`\./],
  ['consensus/log-compaction', /Yes, with `consensus`\. The pattern needs the hook `snapshot`\./],
  ['cache/hot-key', /No: it needs one saturated cache node/],
])('`explain %s` says whether an implementation can be tested for it', async (id, expected) => {
  const { out } = await runCli(project, ['explain', id]);
  const [, answer] = out.replace(/\s+/g, ' ').split('in your implementation?');
  expect(answer).toMatch(expected);
});

test.each([...contracts.keys()])('the skeleton for %s loads', async (mechanism) => {
  const folder = join(project, mechanism);
  mkdirSync(folder);
  await runCli(folder, ['new', 'mine', '--implements', mechanism, '--image', 'mine']);
  const { code, out, err } = await runCli(folder, ['run', '--list']);
  expect([code, out + err]).toEqual([0, expect.stringMatching(/About [1-9]/)]);
});

test('the list says that `generated` may take longer, unless it is given a duration', async () => {
  const folder = mkdtempSync(join(project, 'listed-'));
  await runCli(folder, ['new', 'mine', '--implements', 'consensus', '--image', 'mine']);
  const listed = ['run', 'mine/generated', '--list'];
  expect((await runCli(folder, listed)).out).toContain('`generated` can take a few minutes');
  expect((await runCli(folder, [...listed, '--duration', '90s'])).out).toMatch(/About 90 s in all.*\n$/);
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
