import { describe, expect, it } from 'vitest';
import type { Role, Round } from '../../harness/core/search/round.ts';
import { itemAt } from '../../harness/core/util/asserted.ts';
import type { Contract } from '../../harness/service/contracts/contract.ts';
import type { RunResult } from '../../targets/catalogue/results.ts';
import { contracts, serviceOf } from './minority.fixture.ts';
import { problemsOf, runsOf } from './simulated.ts';

/** Plays one round for each of the nemeses. */
async function play(contract: Contract, onDamage: string, role: Role, ...nemeses: string[]): Promise<RunResult> {
  const rounds = nemeses.map(
    (by, stream): Round => ({
      kind: 'damaged replicas',
      stream,
      rate: 80,
      steps: [{ stream, trigger: { on: 'acknowledgement' }, delayMs: 500, role, move: { do: 'damage', by } }],
      ending: 'read',
    }),
  );
  return itemAt(await runsOf(serviceOf(contract, onDamage), 'generated', 1, { rounds, isTrial: true }), 0).run;
}

const summaryOf = ({ verdicts }: RunResult): string => verdicts.map(({ summary }) => summary).join('\n');

describe.each(Object.entries(contracts))('a damaged or wiped minority of `%s`', (_, contract) => {
  it('passes if the node repairs its copy', async () => {
    const run = await play(contract(), 'repairs', 'leader', 'bit-flip', 'cut-short', 'wipe');
    expect(problemsOf(run)).toEqual([]);
    expect(summaryOf(run)).toContain('3 of a damaged node that caught up');
  });

  it.each(['exits', 'hangs'])('passes without further faults if the node %s', async (onDamage) => {
    const run = await play(contract(), onDamage, 'follower', 'bit-flip', 'wipe');
    expect(problemsOf(run)).toEqual([]);
    expect(summaryOf(run)).toContain('1 of a damaged node that did not catch up');
    expect(summaryOf(run)).not.toMatch(/wipe|partition/);
  });

  it('fails if the others do not serve without it', async () => {
    expect(problemsOf(await play(contract(), 'exits', 'leader', 'bit-flip'))).toContain('no-recovery');
  });

  it('fails if it goes on with an empty disk', async () => {
    const run = await play(contract(), 'ignores', 'leader', 'wipe');
    expect(run.anomalies.join()).toMatch(/lost-write|stale-read|inconsistent-offsets/);
  });

  it('is named as untested without the promise', async () => {
    const run = await play(contract({ toleratesWipedMinority: false }), 'ignores', 'leader', 'wipe');
    expect(run.anomalies).toEqual([]);
    expect(summaryOf(run)).toContain('(`toleratesWipedMinority`: not promised)');
  });
});

it('fails a log that drops a damaged record, although `detectsDamage` alone allows that', async () => {
  const run = await play(contracts.log({ detectsDamage: true }), 'ignores', 'follower', 'bit-flip');
  expect(run.anomalies).toContain('lost-write');
});

it('lets a log with the promise refuse to work if all copies are damaged', async () => {
  const runs = await runsOf(serviceOf(contracts.log({ detectsDamage: true }), 'exits'), 'bits-flipped');
  expect(runs.map(({ run }) => problemsOf(run))).toEqual([[]]);
});

it.each([
  ['consensus', { survives: 'nothing' }, 3, "the promise `survives: 'kill'`"],
  ['log', { failsOver: false }, 3, 'the promise `failsOver`'],
  ['log', {}, 2, 'at least 3 nodes'],
  ['quorum', { writeQuorum: 1 }, 3, 'a `writeQuorum` of at least 2'],
  ['quorum', { readQuorum: 3 }, 3, 'a replica more than the larger quorum'],
] as const)('refuses the promise for `%s` with %o on %d nodes', (name, changes, nodes, need) => {
  expect(() => serviceOf(contracts[name](changes), 'repairs', nodes)).toThrow(
    `\`toleratesDamagedMinority\` of \`${name}\` needs ${need}`,
  );
});
