/** The clients of a generated history. */
import { isOk } from '../../harness/core/measure/outcomes.ts';
import { milliseconds, seconds } from '../../harness/core/model/define.ts';
import type { StepControls } from '../../harness/core/model/steps.ts';
import type { Nanos, NodeId, Operation } from '../../harness/core/model/types.ts';
import type { Activity } from './background.ts';
import { defaultClients, type Generation, hasEpisodes } from './generation.ts';

/** Compactions and full buffers need many operations without a restart. */
export const burst = { shareOfRun: 0.2, speedUp: 5 };

const pauseAfterError = milliseconds(200);
const clientsPerNode = 4;

export function clientsAt({ random, sleep }: StepControls, generation: Generation, rate: number): Activity[] {
  const { operate, clients = defaultClients } = generation;
  return Array.from({ length: clients }, (_, client) => ({
    pause: () => random.exponential(seconds(clients) / rate),
    async perform() {
      const operation = await operate(client);
      if (!isOk(operation)) await sleep(pauseAfterError);
    },
  }));
}

/** Enough clients for each of the nodes to have its own, so that a node that hangs holds up no other. */
export const clientsFor = (controls: StepControls, nodes: readonly NodeId[]): number =>
  hasEpisodes(controls) ? Math.max(defaultClients, clientsPerNode * nodes.length) : defaultClients;

export const nodeOfClient = (nodes: readonly NodeId[], client: number): NodeId =>
  nodes[client % nodes.length] as NodeId;

/** Sends the writes again and again, without waiting for those that hang, until one succeeds or the time is up. */
export async function awaitSuccess(
  { now, within }: StepControls,
  limit: Nanos,
  sendAll: () => readonly Promise<Operation>[],
): Promise<void> {
  const deadline = now() + limit;
  const answers: Operation[] = [];
  while (!answers.some(isOk) && now() < deadline) {
    for (const sending of sendAll()) void sending.then((answer) => answers.push(answer));
    await within(pauseAfterError, () => answers.some(isOk));
  }
}

/** The key of the last acknowledged `write`. */
export const newestKey = ({ soFar }: StepControls): string =>
  soFar().operations.findLast((one) => one.action === 'write' && isOk(one))?.key ?? '';
