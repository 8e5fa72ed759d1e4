/** Known crashes, and the uncaught errors of a driver, as the command reports them. */
import { expect, it } from 'vitest';
import { identityOfCrash, signatureOf } from '../../harness/core/exemptions/fatal-exits.ts';
import { sampleOf } from '../testing/sample.ts';
import { runOn } from './project.fixture.ts';

const idOf = (text: string): string => identityOfCrash(signatureOf({ name: `panic: ${text}` })).id;
const flaws = [
  { on: 'stop', does: 'panics', text: 'bug A' },
  { on: 'restart', does: 'panics', text: 'bug B', afterMs: 100 },
];
const entry = { pattern: 'db/stop', until: '2999-01-01', because: 'ticket 7' };
const [a, b] = [idOf('bug A'), idOf('bug B')];

it.each(
  sampleOf(
    [
      ['the anomaly', [{ anomaly: 'node-crashed' }, {}], 1, [`finding: '${a}'`, `finding ${b}`]],
      ['one crash', [{ finding: a }], 1, [`accepted ${a}: .*bug A`, `bug B[^]*finding ${b}`]],
      ['both crashes', [{ finding: a }, { finding: b }], 0, [`accepted ${a}: .*bug A`, `accepted ${b}: .*bug B`]],
    ],
    2,
  ),
)('a node has two crashes, and `knownFailures` names %s', async (_, entries, expected, lines) => {
  const knownFailures = entries.map((one) => ({ ...entry, ...one }));
  const { code, text } = await runOn({ flaws, knownFailures }, 'db/stop -w sim --seeds 1');
  expect(code, text).toBe(expected);
  for (const line of lines) expect(text).toMatch(new RegExp(line));
});

it("a driver's uncaught error leaves each of its runs without a verdict, and the others go on", async () => {
  const { code, text } = await runOn({ isCareless: true }, 'db/kill -w sim --seeds 2');
  expect(code, text).toBe(2);
  expect(text).toMatch(/on 2 of 2 seeds.*the client of `db` threw an error that nothing caught.*listener/);
});
