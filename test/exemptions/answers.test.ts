/** Both sides of the edge of each exemption for wrong answers, and the list of all exemptions. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { splitBrain } from '../../checkers/coordination/split-brain.ts';
import { fault, historyOf, leads, note, ok } from '../../checkers/lib/history.fixture.ts';
import { exemptions } from '../../harness/core/exemptions/exemptions.ts';
import { episodeNote } from '../../harness/core/search/round.ts';
import { exceptForgottenTerms, exceptUnprovenTerms } from '../../workloads/contracts/consensus/rules/terms.ts';
import { quiet, runOf, storeWith } from '../search/store.fixture.ts';

const claims = (node: string, term: number, at: number) => [leads(node, term, at), leads(node, term, at + 10)];

it.each([
  ['none', [], 'valid', { 'lagging-term': 1 }],
  ['one', [ok('write', 1, null, 41, 42, { node: 'n2' })], 'invalid', undefined],
])('a second leader of a term that acknowledges %s of the writes is %s', (_, operations, valid, counts) => {
  const events = [note('n1', episodeNote, { number: 1, kind: 'written', round: quiet(1) }, 0)];
  const history = historyOf({ operations, events, observations: [...claims('n1', 1, 0), ...claims('n2', 1, 40)] });
  const verdict = exceptUnprovenTerms(splitBrain({ signs: 2 })).check(history);
  expect([verdict.valid, verdict.exemptions]).toEqual([valid, counts]);
});

it.each([
  ['n2', 'valid', { 'forgotten-term': 1 }],
  ['n3', 'invalid', undefined],
])('after n2 was wiped, a second claim of %s to an old term is %s', (node, valid, counts) => {
  const observations = [...claims('n1', 1, 0), ...claims(node, 1, 40)];
  const promises = { electionTimeout: 1e9, survives: 'kill', toleratesWipedMinority: true } as const;
  const history = historyOf({ observations, faults: [fault('wipe', ['n2'], 20, 30)] });
  const verdict = exceptForgottenTerms(splitBrain({ signs: 2 }), promises).check(history);
  expect([verdict.valid, verdict.exemptions]).toEqual([valid, counts]);
});

it.each([
  ['nothing', 'kill', false],
  ['kill', 'kill', true],
  ['kill', 'power', false],
  ['power-loss', 'power', true],
])('if data survives %s, its loss after `%s` is a lost write: %s', async (survives, nemesis, isLost) => {
  const scenario = {
    recoverWithin: '2s',
    rate: 30,
    workloadOptions: { consistency: 'eventual', operationsPerKey: 10 },
  };
  const service = storeWith([{ on: 'restart', does: 'loses all' }], { survives, faults: [nemesis], scenario });
  const run = await runOf(service, nemesis, { duration: 4e9 });
  expect(run.verdicts.find(({ checker }) => checker === 'kept-values')?.valid === 'invalid').toBe(isLost);
  expect(run.exemptions?.['unpromised-loss'] !== undefined).toBe(!isLost);
});

it('the manual has a row for each exemption, and for no other', () => {
  const page = readFileSync(new URL('../../docs/reference/exemptions.md', import.meta.url), 'utf8');
  expect([...page.matchAll(/^\| `([a-z-]+)` \|/gm)].map(([, name]) => name)).toEqual(exemptions);
});
