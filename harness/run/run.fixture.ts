/** Runs of the notebook with what a test wants of them: its own client, its own fault, its own moment. */
import type { ActiveFault, FaultContext, Inject, Nemesis } from '../core/faults/cluster.ts';
import { milliseconds, seconds } from '../core/model/define.ts';
import type { Client, Connection, Scenario } from '../core/model/target.ts';
import type { Completion, Invocation } from '../core/model/types.ts';
import { nemeses, notebook, scenario, workloads } from './notebook.fixture.ts';
import { type RunOptions, runOnce } from './run.ts';

export const quiet: Scenario = { ...scenario, faults: [], duration: seconds(1) };

/** A run of the notebook in the simulator; lines are the bytes that a file would hold. */
export async function run(change: Partial<RunOptions> = {}) {
  const lines: string[] = [];
  const result = await runOnce({
    target: notebook,
    scenario: quiet,
    variant: { sync: true },
    seed: 7,
    world: 'sim',
    registries: { workloads, nemeses },
    sink: (line) => lines.push(line),
    ...change,
  });
  return { ...result, lines };
}

/** The notebook with a client of the test's own. */
export const withClient = (open: (connection: Connection) => Client): Partial<RunOptions> => ({
  target: { ...notebook, clients: { adds: open } },
});

/** A client that answers after 1 ms what the test says. */
export const answering =
  (answer: (invocation: Invocation, connection: Connection) => Completion | undefined) =>
  (connection: Connection): Client => ({
    invoke(invocation, done) {
      connection.after(milliseconds(1), () => {
        const completion = answer(invocation, connection);
        if (completion !== undefined) done(completion);
      });
    },
    close() {},
  });

export const withFault = (
  nemesis: { needs?: Nemesis['needs']; inject?: Inject },
  change: Partial<Scenario> = {},
): Partial<RunOptions> => ({
  scenario: {
    ...quiet,
    faults: [
      { nemesis: 'test', first: [milliseconds(100), milliseconds(100)], lasts: [milliseconds(300), milliseconds(300)] },
    ],
    ...change,
  },
  registries: {
    workloads,
    nemeses: { test: { name: 'test', about: '', needs: [], inject: async () => undefined, ...nemesis } },
  },
});

export async function injectInto({ record, inflict }: FaultContext, active: Promise<ActiveFault>): Promise<undefined> {
  record(['n1'], 'a fault');
  await inflict(active);
}
