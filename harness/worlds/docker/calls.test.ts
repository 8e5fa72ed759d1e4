import { expect, test } from 'vitest';
import { createRecorder } from '../../core/history/history.ts';
import { type Call, type HistoryHeader, missingCallsNote } from '../../core/model/types.ts';
import { parseHistory } from '../../histories/history-file.ts';
import type { AgentEvent, AgentRequest } from './agent/protocol.ts';
import type { AgentLink } from './agent-link.ts';
import { createCallRecording } from './calls.ts';

const header: HistoryHeader = {
  pitchpole: 2,
  target: 'shop',
  world: 'docker',
  seed: 1,
  variant: {},
  nodes: ['api'],
  concurrency: 1,
  workload: 'set',
  schedule: [],
};
const call: Call = {
  id: 0,
  from: 'api',
  to: 'db',
  connection: 0,
  protocol: 'redis',
  label: 'GET',
  request: 'GET a',
  sentAt: 5,
};
const cluster = { roles: { api: 'node' }, helpers: ['db'], inject: () => Promise.reject(new Error('not expected')) };

async function record(captureError?: string) {
  const lines: string[] = [];
  const recorder = createRecorder(header, (line) => lines.push(line));
  let emit = (_: AgentEvent): void => {};
  const agent = {
    async ask(request: AgentRequest) {
      if (request.do === 'capture' && captureError !== undefined) throw new Error(captureError);
      return { id: 1, flushed: { unanswered: [call], missedPackets: 0 } };
    },
    onEvent(listener: typeof emit) {
      emit = listener;
    },
  } as unknown as AgentLink;
  const clock = { now: () => 0, fromEngine: Number, act() {} };
  const recording = createCallRecording({ run: 'r', recorder, clock, mask: (text) => text });
  await recording.start(agent, {});
  await recording.begin();
  const notes = () => recorder.soFar().events.flatMap(({ name, data }) => (name === missingCallsNote ? [data] : []));
  return { recording, recorder, lines, notes, emit: (event: AgentEvent) => emit(event) };
}

test('answered and unanswered calls are stored, and read back from the file', async () => {
  const { recording, lines, emit } = await record();
  const answered: Call = { ...call, id: 1, reply: 'nil', isEmpty: true, answeredAt: 7 };
  emit({ calls: [answered] });
  await recording.finish();
  expect(parseHistory(`${lines.join('\n')}\n`, 'history').history.calls).toEqual([answered, call]);
});

test('if the host cannot capture packets, the run goes on without calls and says why', async () => {
  const { recording, notes } = await record('no packet sockets');
  await recording.finish();
  expect(recording.callsOf(cluster)).toBeUndefined();
  expect(notes()).toEqual([expect.stringContaining('Calls were not recorded: no packet sockets')]);
});

test('calls beyond the size limit are watched but not stored', async () => {
  const { recording, recorder, notes, emit } = await record();
  let watched = 0;
  recording.callsOf(cluster)?.watch(() => watched++);
  emit({ calls: Array.from({ length: 5 }, () => ({ ...call, request: 'x'.repeat(10_000_000) })) });
  expect([watched, recorder.soFar().calls?.length, notes()]).toEqual([5, 3, [expect.stringContaining('30 MB')]]);
});

test.each([
  [{ from: 'web' }, 'There is no service `web`.'],
  [{ from: 'db' }, '`db` is a helper, so it cannot be killed.'],
  [{ occurrence: 0 }, 'must be a whole number from 1'],
])('a trap with %o is refused', async (change, message) => {
  const calls = (await record()).recording.callsOf(cluster);
  const point = { from: 'api', to: 'db', label: 'GET', occurrence: 1, fault: 'kill-before', ...change } as const;
  await expect(calls?.trap(point)).rejects.toThrow(message);
});
