import { describe, expect, test } from 'vitest';
import type { Finding } from '../harness/core/model/finding.ts';
import { renderClaims } from '../reports/html/render.ts';
import { atMost, compared, grows, shrinks } from './comparisons.ts';
import { counterexample, type Evidence } from './evidence.ts';
import type { Gauge } from './gauges.ts';
import { evidenceOf, mapped } from './judge.ts';
import { cures, judgedAs, keeps, onContainers, shows } from './patterns.ts';
import { type Row, readRows } from './rows.ts';
import { flawed, loaded } from './setups.ts';

const rows = readRows();
const statusOf = async (evidence: Evidence, stored: readonly Finding[] = []) => (await evidence(stored)).status;

describe('the rows', () => {
  test('each has a measurement or a reason', () => {
    expect(rows).toHaveLength(1340);
    expect(rows.filter(({ isRequired }) => isRequired)).toHaveLength(527);
    expect(rows.filter((row) => evidenceOf(row) === undefined).map(({ id }) => id)).toEqual([]);
  });

  test('a required one gets none by default', () => {
    expect(evidenceOf({ ...(rows[0] as Row), id: 'log/new', reach: 'yes', isRequired: true })).toBeUndefined();
  });

  test('all evidence is for a row that exists, and no row has two', () => {
    const open = new Set(rows.map(({ id }) => id));
    expect(mapped.map(([id]) => id).filter((id) => !open.delete(id))).toEqual([]);
  });
});

describe('a verdict', () => {
  const setup = loaded('log', { workload: 'kafka', duration: 100_000_000 });
  const seed: Gauge = { what: 'the seed', of: ({ header }) => header.seed };

  test.each([
    ['confirmed', 'all seeds keep a limit', compared(seed, { setup }, atMost(3))],
    ['refuted', 'none does', compared(seed, { setup }, atMost(0))],
    ['undecided', 'some do', compared(seed, { setup }, atMost(2))],
    [
      'undecided',
      'the run does not show the number',
      compared({ ...seed, of: () => Number.NaN }, { setup }, atMost(3)),
    ],
    ['undecided', 'a symptom stays away', compared(seed, { setup, same: setup }, grows())],
    ['refuted', 'a remedy changes no number', compared(seed, { setup, same: setup }, shrinks())],
    ['confirmed', 'a failure comes and goes with its flaw', shows('lock latest-first')],
    ['refuted', 'a failure survives its remedy', cures('lock latest-first', 'with nothing changed', {})],
    ['undecided', 'the checker is not in the run', keeps('lock latest-first', 'linearizable')],
    [
      'undecided',
      'our own implementation breaks a promise',
      judgedAs('valid', 'overtaking', '', flawed('lock latest-first')),
    ],
    ['undecided', 'a counterexample does not show', counterexample(compared(seed, { setup }, atMost(0)))],
  ])('is %s where %s', async (status, _, evidence) => {
    expect(await statusOf(evidence)).toBe(status);
  });

  test('about real time needs containers, and a slow machine refutes nothing', async () => {
    const { pattern, flaw } = flawed('proxy one-proxy');
    const id = 'proxy/added-latency';
    const stored = (status: string) =>
      [{ pattern, flaws: [{ flaw, claims: [{ id, status }] }] }] as unknown as Finding[];
    const statuses = [[], stored('confirmed'), stored('refuted')].map((findings) =>
      statusOf(onContainers('proxy one-proxy', id), findings),
    );
    expect(await Promise.all(statuses)).toEqual(['not-tried', 'confirmed', 'undecided']);
  });
});

test('the page keeps text as text, and says who labelled the rows', () => {
  const page = renderClaims([{ ...(rows[0] as Row), status: 'refuted', because: '<img src=x>' }], '1');
  expect(page).toContain('&lt;img src=x>');
  expect(page).toContain('model-labelled');
});
