import { expect, it } from 'vitest';
import { historyOf } from '../../checkers/lib/history.fixture.ts';
import type { Disk } from '../core/disks/disk.ts';
import { TraceBuilder } from '../core/disks/disks.fixture.ts';
import { createRecorder } from '../core/history/history.ts';
import { type Checker, invalid, valid } from '../core/model/verdict.ts';
import { createRandom } from '../core/util/random.ts';
import { createCauseSearch } from './cause.ts';
import { Observations } from './observations.ts';
import { plan } from './plan.ts';
import { type Moment, recordingOf } from './recording.ts';
import type { PlayedMove } from './script.ts';
import { DiskSearch } from './search.ts';
import type { StoreRun } from './session.ts';
import { sitesOf } from './sites.ts';

const history = historyOf({ operations: [] });
const nothing = async (): Promise<void> => {};

/** A store that exits if its file is empty, on a host without loop devices. */
function createRun({ isEmptiedByKill = false } = {}): StoreRun {
  let isEmpty = false;
  let now = 100;
  const node = {
    start: nothing,
    async kill() {
      isEmpty ||= isEmptiedByKill;
    },
    async lay({ files }: Disk) {
      isEmpty = Object.values(files).some(({ size }) => size === 0);
    },
    whyNotReady: async () => (isEmpty ? 'nothing listens' : undefined),
    exit: async () => ({ code: 1, lastOutput: 'empty file', restarts: false }),
    mount: () => Promise.reject(new Error('no loop device')),
  };
  const store = { rules: [], look: nothing, add: nothing, readAll: nothing, mayRefuse: () => false };
  const controls = {
    recorder: createRecorder(history.header),
    cluster: { now: () => now++ },
    clientNodes: ['n1'],
    random: createRandom(1),
    sleep: nothing,
    mask: String,
  };
  return {
    node,
    store,
    controls,
    known: [],
    ignored: new Set(),
    observations: new Observations(),
    maxSize: 160,
    longestWait: 0,
  } as unknown as StoreRun;
}

it('the harm of each try’s own kill does not move the cause of an earlier failure', async () => {
  const trace = new TraceBuilder().create('./db').write('./db', 0).send().write('./db', 1).create('./index').send();
  const steps: PlayedMove[] = [
    { move: 'first-start', from: 0, to: 2.1 },
    { move: 'look', from: 2.2, to: 2.3 },
    { move: 'add', from: 2.6, to: 3.4 },
    { move: 'add', from: 3.6, to: 6.4 },
  ];
  const recording = recordingOf(trace, steps, history);
  const findCause = createCauseSearch(createRun({ isEmptiedByKill: true }), recording, sitesOf(trace));
  const cause = await findCause(
    { moment: recording.moments.at(-1) as Moment, crash: { kind: 'kill' } },
    { kind: 'exited', anomaly: { name: 'no-recovery', because: 'No recovery.', operations: [] } },
  );
  expect(cause.name).toBe('kill/write:index');
});

it('an early answer has the same name, whichever state shows it first', async () => {
  const trace = new TraceBuilder().create('./db').write('./db', 0).send();
  trace.write('./db', 1).send().write('./db', 2).send();
  const steps: PlayedMove[] = [
    { move: 'first-start', from: 0, to: 2.1 },
    { move: 'look', from: 2.2, to: 2.3 },
    { move: 'add', from: 2.6, to: 2.7 },
    { move: 'add', from: 3.6, to: 5.5 },
    { move: 'add', from: 5.6, to: 7.5 },
  ];
  const recording = recordingOf(trace, steps, history);
  const anomaly = { name: 'stale-read', because: 'Stale read.', operations: [] };
  const losesLastAnswer: Checker = {
    name: 'reads',
    check({ faults: [crash, ownKill] }) {
      const followsAnswer = ownKill !== undefined || steps.some(({ to }) => crash?.from === to + 1);
      return followsAnswer ? invalid('reads', [anomaly], anomaly.because) : valid('reads', 'none was stale');
    },
  };
  const base = createRun();
  const run = { ...base, store: { ...base.store, rules: [losesLastAnswer] } };
  for (const moment of recording.moments.slice(-4)) {
    const findCause = createCauseSearch(run, recording, sitesOf(trace));
    const failure = { kind: 'wrong', anomaly, followsOwnKill: !moment.isAnswered } as const;
    expect(await findCause({ moment, crash: { kind: 'kill' } }, failure)).toMatchObject({ name: 'kill/answer' });
  }
});

it('a failure that the host cannot repeat is inconclusive, and one in the first start is a note', async () => {
  const trace = new TraceBuilder().create('./db').write('./db', 0).send();
  for (let count = 0; count < 2; count++) trace.truncate('./db', 0).write('./db', 0).send();
  const steps: PlayedMove[] = [
    { move: 'first-start', from: 0, to: 2.4 },
    { move: 'look', from: 2.6, to: 3.4 },
    { move: 'add', from: 3.45, to: 3.5 },
    { move: 'add', from: 3.6, to: 6.4 },
    { move: 'compact', from: 6.6, to: 9.4 },
  ];
  const recording = recordingOf(trace, steps, history);
  const search = new DiskSearch(createRun(), recording, (_, work) => work());
  const points = await plan(recording, 'kill', createRandom(1), nothing);
  for (const { id, fault, states } of points) {
    expect(await search.try(id, states[0])).toMatchObject({ outcome: fault === 'disk-full' ? 'SKIPPED' : 'PASS' });
  }
  const results = points.map(({ states: _, ...point }) => search.withSuspicion({ ...point, outcome: 'PASS' }));
  const suspected = results.filter(({ outcome }) => outcome === 'INCONCLUSIVE').map(({ id }) => id);
  expect(suspected.sort()).toEqual(['add/truncate:db/kill', 'compact/truncate:db/kill']);
  expect(search.account()).toMatchObject({
    concerns: [
      {
        kind: 'no-evidence',
        because: expect.stringMatching(/^Suspicion: .*empty file.*cannot mount ext4.*truncate:db\/kill$/),
      },
    ],
    notes: [expect.stringMatching(/^Note: .*very first start/), expect.stringMatching(/^No full disk was tried/)],
  });
});
