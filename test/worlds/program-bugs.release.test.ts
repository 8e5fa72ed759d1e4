/** With default options, 20 s of partitions find each kind of bug in the example programs, and pass the correct ones. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, test } from 'vitest';
import { root, run } from '../testing/program.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-program-bugs-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Stops at the first run that fails. */
function underPartitions(workload: string, program: string, runs: number): ReturnType<typeof run> {
  const options = `--nemesis partition --time-limit 20 --test-count ${runs} --fail-on unknown`.split(' ');
  return run(['test', '-w', workload, '--bin', `python3 ${root}examples/process/${program}`, ...options], folder);
}

// A seed does not determine how processes are scheduled, so each bug gets several runs, in line with how often one finds it.
test.concurrent.for([
  ['lin-kv', 'primary.py applies-twice', 3, /stale-read|nonlinearizable/],
  ['pn-counter', 'primary.py applies-twice', 2, /impossible-sum|wrong-sum/],
  ['lin-kv', 'raft.py local-reads', 2, /stale-read|nonlinearizable/],
  ['lin-kv', 'raft.py small-quorum', 2, /stale-read|nonlinearizable/],
  ['kafka', 'primary.py late-commits', 12, /nonmonotonic-commit/],
  ['kafka', 'primary.py last-commit-wins', 2, /nonmonotonic-commit/],
] as const)('%s fails for %s', async ([workload, program, runs, anomaly], { expect }) => {
  const { code, out } = await underPartitions(workload, program, runs);
  expect(out).toMatch(anomaly);
  expect(code).toBe(1);
});

test.concurrent.for([
  ['lin-kv', 'primary.py'],
  ['pn-counter', 'primary.py'],
  ['txn-list-append', 'primary.py'],
  ['kafka', 'primary.py'],
  ['lin-kv', 'raft.py'],
] as const)('%s passes for %s', async ([workload, program], { expect }) => {
  const { code, out } = await underPartitions(workload, program, 1);
  expect(code, out).toBe(0);
});
