/** The table of costs, from the run of a small store to each reporter. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { compareNights } from '../../harness/core/nights/compare.ts';
import { nightOf } from '../../harness/core/nights/night.ts';
import { itemAt } from '../../harness/core/util/asserted.ts';
import { costLines } from '../../reports/costs/terminal.ts';
import { markdownSummary } from '../../reports/github.ts';
import { renderFinding } from '../../reports/html/render.ts';
import { type Flaw, killOfAll, play, quiet, searching, storeWith, suiteOf } from './store.fixture.ts';

const downFor = (ms: number): Flaw[] => [{ on: 'restart', does: 'goes down', ms }];
const rounds = [killOfAll, { ...quiet(4000), rate: 20 }];
const search = (flaws: readonly Flaw[], seeds = 3) =>
  suiteOf(storeWith(flaws), 'generated', { ...searching(...rounds), seeds });

it('a pass says for how long a service was down after its fault had ended, in each reporter', async () => {
  const { store, result } = search(downFor(3000), 6);
  const suite = await result;
  const finding = itemAt(suite.findings, 0);
  const { outcome, costs, search: trials } = itemAt(finding.tests, 0);
  const row = costs?.rows.find(({ cause }) => cause.kind === 'fault');
  const { value = 0, margin = 0, seed } = row?.writes.longest ?? {};
  expect([outcome, row?.times]).toEqual(['PASS', 6]);
  expect([value < 3.5e9, value + margin > 3e9, margin < 1e9]).toEqual([true, true, true]);

  const file = trials?.worst?.find((run) => run.seed === seed)?.file ?? 'none';
  expect(existsSync(join(store.folder, file))).toBe(true);
  const kept = new Set([itemAt(finding.tests, 0).shown, ...(trials?.worst ?? [])].map((run) => run?.file));
  expect(new Set(readdirSync(store.folder).filter((name) => name.endsWith('.jsonl')))).toEqual(kept);

  expect(costLines(suite.findings, false).join('\n')).toMatch(/node is killed +6 +0 +0 .* [23][.\d]* s \+\d+ ms/);
  expect(markdownSummary(suite)).toMatch(/\| node is killed \| 6 \| 0 \| 0 \|/);
  expect(markdownSummary(suite)).toMatch(/\| db\/generated \|.*\| 0 of 6 trials failed/);
  const page = renderFinding(finding, suite, false, store.folder);
  expect(page).toMatch(/What was promised.*survives: &quot;kill&quot;.*What each fault cost.*Times are simulated/s);
  expect(page).toContain(`href="./${file}"`);
});

it('a night is slower than the last three if a fault costs much more', async () => {
  const [before, tonight] = [await search(downFor(500), 1).result, await search(downFor(3000), 1).result];
  const worseAfter = (nights: number): string[] =>
    compareNights(Array(nights).fill(nightOf(before)), nightOf(tonight), ['db/generated'])
      .measurements.filter(({ isWorse }) => isWorse)
      .map(({ name }) => name);
  expect(worseAfter(3)).toContain('time without writes (node is killed)');
  expect(worseAfter(2)).not.toContain('time without writes (node is killed)');
});

it('the writes that a restart loses are counted under it', async () => {
  const { costs, anomalies } = await play(storeWith([{ on: 'restart', does: 'loses all' }]), ...rounds.toReversed());
  const losing = costs?.rows.filter(({ lostWrites }) => lostWrites.total > 0).map(({ cause }) => cause);
  expect(anomalies).toContain('lost-write');
  expect(losing).toEqual([{ kind: 'fault', nemesis: 'kill', role: 'node' }]);
});
