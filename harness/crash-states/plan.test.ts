import { expect, it } from 'vitest';
import { historyOf } from '../../checkers/lib/history.fixture.ts';
import { pageSize } from '../core/disks/disk.ts';
import { TraceBuilder } from '../core/disks/disks.fixture.ts';
import { createRandom } from '../core/util/random.ts';
import type { Store } from '../service/contracts/store.ts';
import { causeOfFullDisk } from './cause.ts';
import { notesOnNewNames } from './new-names.ts';
import { pictureOf } from './picture.ts';
import { plan, type StatePoint } from './plan.ts';
import { type Recording, recordingOf } from './recording.ts';
import { firstStart, type PlayedMove } from './script.ts';
import { sitesOf } from './sites.ts';

type Work = (trace: TraceBuilder) => unknown;

/** The first start creates `./log`. Each piece of work is one step. */
function record(...works: readonly Work[]): Recording {
  const trace = new TraceBuilder();
  const all: Work[] = [() => trace.create('./log').sync('.'), () => trace.send(), () => {}, ...works];
  const steps = all.map((work, position): PlayedMove => {
    const from = trace.operations.length + 0.6;
    work(trace);
    return { move: firstStart[position] ?? 'add', from, to: trace.operations.length + 0.4 };
  });
  return recordingOf(trace, steps, historyOf({ operations: [] }));
}

async function pointsOf(recording: Recording, survives: Store['survives'] = 'power-loss'): Promise<StatePoint[]> {
  const points = await plan(recording, survives, createRandom(1), async () => {});
  return points.filter(({ action }) => action !== 'first-start');
}

const idsOf = (points: readonly StatePoint[]): string[] => points.map(({ id }) => id).sort();

const replace =
  (temporary: string): Work =>
  (trace) =>
    trace.create(temporary).write(temporary, 0).rename(temporary, './log').send();

it('a disk that lasts until the answer is tried once, with the write acknowledged', async () => {
  const points = await pointsOf(record((trace) => trace.write('./log', 0).sync('./log').send()));
  expect(idsOf(points)).toEqual(['add/sync:log+answer/kill', 'add/write:log/disk-full', 'add/write:log/power']);
  expect(points.find(({ fault }) => fault === 'power')?.states).toMatchObject([{ moment: { isAnswered: false } }]);
});

it('an answer that leaves before the sync counts, although the client gets it afterwards', async () => {
  const points = await pointsOf(record((trace) => trace.write('./log', 0).send().sync('./log')));
  expect(points.find(({ fault }) => fault === 'power')?.states).toMatchObject([{ moment: { isAnswered: true } }]);
});

it('a store that survives only a kill gets no power loss', async () => {
  const points = await pointsOf(
    record((trace) => trace.write('./log', 0, 2).send()),
    'kill',
  );
  expect(points.map(({ fault }) => fault).sort()).toEqual(['disk-full', 'kill', 'torn-kill']);
});

it('the disk is also filled at the last write of a point', async () => {
  const recording = record((trace) => {
    for (let page = 0; page < 20; page++) trace.write('./log', page);
  });
  const full = (await pointsOf(recording)).find(({ fault }) => fault === 'disk-full');
  expect(full?.states).toHaveLength(2);
  expect(full?.states[1]?.moment).toBe(recording.moments.at(-1));
});

it.each([3, 10, 17])('the disk is also filled at the only write that it cuts short, in page %i', async (unaligned) => {
  const recording = record((trace) => {
    for (let page = 0; page < 20; page++) trace.write('./log', page === unaligned ? page - 0.5 : page);
  });
  const full = (await pointsOf(recording)).find(({ fault }) => fault === 'disk-full');
  expect(full?.states.map(({ moment }) => moment.operation.range?.from)).toContain((unaligned - 0.5) * pageSize);
});

it('random temporary names do not change the IDs of the points', async () => {
  const ids = idsOf(await pointsOf(record(replace('./tmpxqzw'), replace('./tmpk3j_a'))));
  expect(idsOf(await pointsOf(record(replace('./tmp9hhbv'), replace('./tmpuuiop'))))).toEqual(ids);
  expect(ids).toContain('add/write:log.new/kill');
});

it.each([
  ['add', ['disk-full/write:log', 'disk-full/write:index']],
  ['start', ['disk-full/start', 'disk-full/start']],
] as const)('a full disk at two files of the move %s has the causes %j', (move, causes) => {
  const played = record((trace) => trace.write('./log', 0).create('./index').write('./index', 0));
  const recording = { ...played, steps: played.steps.map((step) => ({ ...step, move })) };
  const writes = recording.moments.filter(({ operation }) => operation.kind === 'write');
  expect(writes.map((write) => causeOfFullDisk(write, recording, sitesOf(recording.trace)))).toEqual(causes);
});

it('a new file gets a note if it is synced before an answer, but its folder is not', () => {
  const create = (trace: TraceBuilder): TraceBuilder => trace.create('./new').write('./new', 0).sync('./new');
  expect(notesOnNewNames(record((trace) => create(trace).send().sync('.')))).toHaveLength(1);
  expect(notesOnNewNames(record((trace) => create(trace).sync('.').send()))).toEqual([]);
});

it('the picture marks what is not durable, and ends with the answer, the crash and the wrong read', () => {
  const recording = record((trace) =>
    trace.create('./new').write('./new', 0).rename('./new', './log').sync('.').send(),
  );
  const lines = pictureOf({
    recording,
    fileSystem: 'XFS',
    crash: { kind: 'power' },
    past: { history: recording.history, crashedAt: 9, outage: { nemesis: 'power', what: 'a power loss' } },
    failure: {
      kind: 'wrong',
      anomaly: { name: 'lost-write', because: 'Lost write: k1.', operations: [] },
      followsOwnKill: true,
    },
  });
  expect(lines.slice(-8).map((line) => line.trim().replace(/ {2,}/g, ' | '))).toEqual([
    'add | create new',
    'write new (4,096 bytes at 0) | not durable',
    'rename new to log',
    'sync the data folder',
    'answer sent',
    '✕ a power loss',
    'then a start, new writes, a kill and another start',
    '✕ Lost write: k1.',
  ]);
});
