/** Runs the notebook target with a test's own client, fault or scenario. */

import { nemeses, notebook, scenario, workloads } from '../../targets/catalogue/notebook.fixture.ts';
import type { ActiveFault, FaultContext, Inject, Nemesis } from '../core/faults/cluster.ts';
import { milliseconds, seconds } from '../core/model/define.ts';
import type { Client, Connection, Scenario } from '../core/model/target.ts';
import type { Completion, Invocation } from '../core/model/types.ts';
import { type RunConfig, runOnce } from './run.ts';

export const quiet: Scenario = { ...scenario, faults: [], duration: seconds(1) };

/** Runs the notebook in the simulator. `lines` is what the history file would contain. */
export async function run(change: Partial<RunConfig> = {}) {
  const lines: string[] = [];
  const result = await runOnce({
    target: notebook,
    scenario: quiet,
    settings: { sync: true },
    seed: 7,
    world: 'sim',
    registries: { workloads, nemeses },
    sink: (line) => lines.push(line),
    ...change,
  });
  return { ...result, lines };
}

/** The notebook with a custom client. */
export const withClient = (open: (connection: Connection) => Client): Pick<RunConfig, 'target'> => ({
  target: { ...notebook, clients: { adds: open } },
});

/** A client that returns `answer`'s completion after 1 ms, or never if there is none. */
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
): Pick<RunConfig, 'scenario' | 'registries'> => ({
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
