/** The entry point of a mutation worker thread. It owns a mutant switch and executes one task at a time. */
import { parentPort, workerData } from 'node:worker_threads';
import { messageWithHint } from '../../harness/core/util/errors.ts';
import type { Definitions } from '../catalogue/definitions.ts';
import type { Registry } from '../catalogue/find-test.ts';
import type { BuildName } from './instrument.ts';
import type { MutantRun } from './results.ts';
import { type Attempted, type Coverage, createRunner } from './runner.ts';
import { createSwitch, switchName } from './switch.ts';
import type { KnownRun, Outcome } from './tally.ts';

export interface MutantWorkerData {
  readonly target: string;
  /** The URL of each build. */
  readonly builds: Readonly<Record<BuildName, string>>;
  /** The URL of a module that exports `registryOf`. */
  readonly registry: string;
}

export type MutantTask =
  | { readonly kind: 'load' }
  | { readonly kind: 'coverage'; readonly run: MutantRun }
  | { readonly kind: 'attempt'; readonly mutant: Attempted; readonly runs: readonly KnownRun[] };

export interface Answers {
  readonly load: readonly string[];
  readonly coverage: Coverage;
  readonly attempt: Outcome;
}

export type WorkerMessage =
  { readonly ran: true } | { readonly answer: Answers[keyof Answers] } | { readonly error: string };

const { target, builds, registry } = workerData as MutantWorkerData;
const mutants = createSwitch();
(globalThis as Record<symbol, unknown>)[Symbol.for(switchName)] = mutants;
const loading = import(registry) as Promise<{ registryOf(config: Definitions): Registry }>;
let evaluated = 0;
const runner = loading.then(({ registryOf }) =>
  createRunner({
    target,
    mutants,
    registryOf,
    evaluate: async (build) => ((await import(`${builds[build]}?${evaluated++}`)) as { default: Definitions }).default,
  }),
);

const post = (message: WorkerMessage): void => parentPort?.postMessage(message);

parentPort?.on('message', (task: MutantTask) => {
  runner
    .then((ready) => perform(ready, task))
    .then(
      (answer) => post({ answer }),
      (error: unknown) => post({ error: messageWithHint(error) }),
    );
});

function perform(ready: Awaited<typeof runner>, task: MutantTask): Promise<Answers[keyof Answers]> {
  if (task.kind === 'load') return ready.load();
  if (task.kind === 'coverage') return ready.coverage(task.run);
  return ready.attempt(task.mutant, task.runs, () => post({ ran: true }));
}
