/** One look at a starting stack: each container is examined, and each of its ports is asked what it is. */
import type { Examination } from '../../core/model/stack/examination.ts';
import type { NodeId } from '../../core/model/types.ts';
import { errorMessage, Refusal } from '../../core/util/errors.ts';
import { type Family, LoginRefused } from '../family.ts';
import { wantsCertificate } from '../wire.ts';
import {
  type Credentials,
  describeAt,
  type Entered,
  enter,
  type Place,
  type Prober,
  type Recognized,
  recognize,
} from './access.ts';
import type { OpenStack } from './stack.ts';
import { type Surroundings, surroundingsOf } from './surroundings.ts';

export interface Look {
  readonly examinations: ReadonlyMap<NodeId, Examination>;
  readonly surroundings: readonly Surroundings[];
  /** The ports whose servers have described themselves. */
  readonly entered: readonly Entered[];
  /** The ports of known protocols whose servers have not. */
  readonly closed: readonly ClosedPort[];
  /** The ports whose protocol is unknown, because they take none of the certificates. */
  readonly sealed: readonly Place[];
}

export interface ClosedPort extends Recognized {
  readonly because: string;
  /** Since when it has refused every login, in the milliseconds of `performance.now`. Absent if it is only not ready. */
  readonly refusedSince?: number;
}

/** What is known of a port from the earlier looks. */
interface PortState {
  recognized?: Recognized | undefined;
  entered?: Entered | undefined;
  closed?: ClosedPort | undefined;
  isSealed?: boolean;
  /** A search for a protocol or a login is not repeated before this time. */
  restsUntil: number;
}

const restMs = 4000;
/** A joining node of Galera takes the first connection to these ports for its copy of the data, and may crash. */
const stateTransferPorts = [4444, 4568];

/** Returns a function that takes the next look. With `logsInAgain`, it forgets the logins that it has found. */
export function createLooks(
  stack: OpenStack,
  families: readonly Family[],
  given: Credentials,
): (logsInAgain: boolean) => Promise<Look> {
  const states = new Map<string, PortState>();
  function stateOf({ node, port }: Place): PortState {
    return states.getOrInsert(`${node} ${port}`, { restsUntil: 0 });
  }
  return async (logsInAgain) => {
    for (const state of logsInAgain ? states.values() : []) state.entered = undefined;
    const nodes = Object.keys(stack.containers);
    const examinations = new Map(
      await Promise.all(nodes.map(async (node) => [node, await stack.examiner.examine(node)] as const)),
    );
    const surroundings = [...examinations].map(([node, examination]) => surroundingsOf(stack, node, examination));
    const prober = { ...given, stack, families, surroundings };
    const places = [...examinations].flatMap(([node, examination]) =>
      portsOf(examination).map((port) => ({ node, port })),
    );
    const asked = places.filter(({ port }) => !stateTransferPorts.includes(port));
    await Promise.all(asked.map((place) => update(stateOf(place), place, prober)));
    return {
      examinations,
      surroundings,
      entered: asked.flatMap((place) => stateOf(place).entered ?? []),
      closed: asked.flatMap((place) => stateOf(place).closed ?? []),
      sealed: asked.filter((place) => stateOf(place).isSealed),
    };
  };
}

export const portsOf = ({ processes }: Examination): number[] =>
  [...new Set(processes.flatMap(({ ports }) => ports))].sort((a, b) => a - b);

async function update(state: PortState, place: Place, prober: Prober): Promise<void> {
  if (performance.now() < state.restsUntil) return;
  state.recognized ??= await recognize(prober, place);
  const { recognized, entered, closed } = state;
  state.isSealed =
    recognized === undefined && (await wantsCertificate(await prober.stack.reach(place.node, place.port)));
  if (recognized === undefined) {
    state.restsUntil = performance.now() + restMs;
    return;
  }
  try {
    state.entered = await (entered === undefined ? enter(prober, recognized) : describeAt(prober.stack, entered));
    state.closed = undefined;
  } catch (error) {
    if (error instanceof Refusal) throw new Refusal(`${place.node} ${error.message}`, error.hint);
    const isRefusal = error instanceof LoginRefused;
    const refusedSince = closed?.refusedSince ?? performance.now();
    state.entered = undefined;
    state.closed = { ...recognized, because: errorMessage(error), ...(isRefusal && { refusedSince }) };
    if (isRefusal) state.restsUntil = performance.now() + restMs;
  }
}
