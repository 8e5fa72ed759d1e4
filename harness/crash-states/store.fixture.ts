/** Runs all of `crash-states` on a stand-in for a store, in virtual time. The test decides each answer. */
import { TraceBuilder } from '../core/disks/disks.fixture.ts';
import type { TracedStore } from '../core/disks/traced-store.ts';
import { createRecorder } from '../core/history/history.ts';
import { seconds } from '../core/model/define.ts';
import type { Controls } from '../core/model/driver.ts';
import type { KnownViolation } from '../core/model/finding.ts';
import type { Completion, Invocation, Nanos } from '../core/model/types.ts';
import { type Anomaly, type Checker, invalid, valid } from '../core/model/verdict.ts';
import type { Sweep } from '../core/test/points.ts';
import { itemAt } from '../core/util/asserted.ts';
import { createRandom } from '../core/util/random.ts';
import type { Store, StoreWork } from '../service/contracts/store.ts';
import { StoreExplorer } from './explorer.ts';
import { confirmedFindings } from './findings.ts';

export interface Request extends Invocation {
  /** Its position among all requests of the run. */
  readonly position: number;
  /** How many writes the data folder had at its crash. It is 0 outside a try. */
  readonly writesAtCrash: number;
  /** The size of the largest write since the data folder was replaced. */
  readonly largestValue: number;
  readonly isDiskFull: boolean;
}

export interface Explored {
  readonly sweep: Sweep;
  readonly findings: readonly Anomaly[];
}

/** An answer that shows these anomalies. Without any, it is right. */
export const answerWith = (...anomalies: string[]): Completion => ({ type: 'ok', output: anomalies });

const rule: Checker = {
  name: 'answers',
  check({ operations }) {
    const anomalies = operations.flatMap(({ index, completion: { output } }) =>
      (Array.isArray(output) ? output : []).map((name) => ({ name, because: `${name}.`, operations: [index] })),
    );
    return anomalies.length > 0 ? invalid('answers', anomalies, 'one is wrong') : valid('answers', 'all are right');
  },
};

const read: StoreWork = ({ succeed }) => succeed(() => ({ action: 'read', input: null }));
const store: Store = {
  mechanism: 'log',
  workload: 'none',
  survives: 'kill',
  recoverWithin: seconds(1),
  rules: [rule],
  mayRefuse: () => false,
  add: ({ succeed, newNumber }) => succeed(() => ({ action: 'write', input: newNumber() })),
  compact: ({ hook }) => hook({ action: 'trim', input: null }),
  look: read,
  readAll: read,
};

const nothing = async (): Promise<undefined> => undefined;

export async function explore(
  answer: (request: Request) => Completion,
  known: readonly KnownViolation[] = [],
): Promise<Explored> {
  const state = {
    now: 0,
    position: 0,
    largestValue: 0,
    writes: 0,
    writesAtCrash: 0,
    isDiskFull: false,
    isRecording: false,
  };
  let trace = new TraceBuilder();
  let times: Nanos[] = [];
  const node: TracedStore = {
    open: nothing,
    start: nothing,
    setUp: nothing,
    whyNotReady: nothing,
    stop: nothing,
    kill: nothing,
    exit: nothing,
    mount: nothing,
    unmount: nothing,
    cutPower: nothing,
    load: nothing,
    keep: async () => 'disk',
    look: async () => trace.initial,
    awaitAim: async () => state.isDiskFull,
    async aim({ fillsDisk = false }) {
      state.isDiskFull = fillsDisk;
    },
    async freeSpace() {
      state.isDiskFull = false;
    },
    async lay({ files }) {
      state.largestValue = 0;
      state.writesAtCrash = Object.values(files).flatMap(({ pages }) => Object.keys(pages)).length;
    },
    async record() {
      trace = new TraceBuilder().create('./log');
      times = [state.now++];
      Object.assign(state, { writes: 0, largestValue: 0, writesAtCrash: 0, isRecording: true });
    },
    freeze: async () => ({
      initial: trace.initial,
      operations: trace.operations.map((operation, position) => ({ ...operation, at: itemAt(times, position) })),
    }),
    async endRecording() {
      Object.assign(state, { writesAtCrash: state.writes, isRecording: false });
      return [];
    },
  };
  async function perform(invocation: Invocation): Promise<Completion> {
    if (state.isRecording) {
      if (invocation.action === 'write') trace.write('./log', state.writes++);
      trace.send();
      while (times.length < trace.operations.length) times.push(state.now++);
    }
    state.largestValue = Math.max(state.largestValue, Number(invocation.input));
    return answer({ ...invocation, ...state, position: state.position++ });
  }
  async function sleep(duration: Nanos): Promise<void> {
    state.now += Math.ceil(duration);
  }
  const recorder = createRecorder({
    pitchpole: 2,
    target: 'db',
    world: 'docker',
    seed: 1,
    variant: {},
    nodes: ['n1'],
    concurrency: 1,
    workload: 'none',
    schedule: [],
  });
  const cluster = { now: () => state.now++, sleep };
  const controls = {
    recorder,
    cluster,
    perform,
    sleep,
    tracedStore: node,
    clientNodes: ['n1'],
    random: createRandom(1),
    mask: String,
  };
  const explorer = new StoreExplorer(store, { known, isOwn: () => true, status: () => {} });
  await explorer.begin()(controls as unknown as Controls);
  return { sweep: explorer.sweep(), findings: confirmedFindings.check(recorder.soFar()).anomalies };
}
