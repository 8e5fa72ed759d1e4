import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { Finding, RunResult } from '../../targets/catalogue/results.ts';
import { fixtureSuite } from '../fixtures.ts';
import { renderFinding } from '../html/render.ts';
import { failedRun, searchFinding, secret } from './fixtures.ts';
import { searchPage } from './page.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-search-page-'));
afterAll(() => rmSync(folder, { recursive: true }));

const sizeOf = (finding: Finding): number => renderFinding(finding, fixtureSuite([finding]), false, folder).length;
const traceOf = (finding: Finding) => searchPage(finding, fixtureSuite([finding]), folder).cases[0]?.trace;

it('is at most twice as large for a search of ten times the length', () => {
  expect(sizeOf(searchFinding(200))).toBeLessThan(2 * sizeOf(searchFinding(20)));
  const [short, long] = [searchFinding(20, [failedRun(folder)]), searchFinding(200, [failedRun(folder, 10)])];
  expect(sizeOf(long)).toBeLessThan(2 * sizeOf(short));
});

it('keeps the lines of a long log that are near the steps, and marks the gaps', () => {
  const { nodes = [], rows = [] } = traceOf(searchFinding(1, [failedRun(folder, 10)])) ?? {};
  const lines = nodes[0]?.lines ?? [];
  for (const row of rows) expect(lines.some(({ at }) => Math.abs(at - row.at) < 2e6)).toBe(true);
  expect(lines.at(-1)).toMatchObject({ isRemark: true, text: expect.stringContaining('not on this page') });
});

it('gives each node a lane with its roles, its faults and its operations of the evidence', () => {
  const [n1, , n3] = traceOf(searchFinding(1, [failedRun(folder)]))?.lanes ?? [];
  expect(n1?.roles.map(({ label }) => label)).toEqual(['leader, term 1']);
  expect(n1?.bars.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['fault', 'wrong']));
  expect(n3?.roles.map(({ label }) => label)).toEqual(['follower']);
});

it('gives a broker or database that had a fault a lane of its own', () => {
  const { history, ...run } = failedRun(folder) as Required<RunResult>;
  const faults = history.faults.map((fault) => ({ ...fault, nemesis: 'kill', nodes: ['db'], what: 'killed db' }));
  const lane = traceOf(searchFinding(1, [{ ...run, history: { ...history, faults } }]))?.lanes.at(-1);
  expect(lane).toMatchObject({ name: 'db', bars: [{ label: 'killed db' }] });
});

it('has no value that the trace masks', () => {
  const text = JSON.stringify(traceOf(searchFinding(1, [failedRun(folder)])));
  expect([text.includes('***'), text.includes(secret)]).toEqual([true, false]);
});
