import { runInThisContext } from 'node:vm';
import { expect, it } from 'vitest';
import type { History } from '../../core/model/types.ts';
import { clientsId } from '../../core/model/world.ts';
import { episodeNote } from '../../core/search/round.ts';
import { describeTimeSpent } from '../../core/search/time-spent.ts';
import { TimeLedger } from './time-ledger.ts';

function createTrial() {
  const state = { realMs: 0, simulated: 0, events: [] as { name: string }[] };
  const ledger = new TimeLedger(() => state.realMs);
  const run = {
    now: () => state.simulated,
    sinceBoot: () => state.simulated,
    soFar: () => ({ events: state.events }) as unknown as History,
  };
  function event(program: string, ms: number, action = () => {}): void {
    state.simulated += 1e6;
    ledger.beginEvent(program, run);
    action();
    state.realMs += ms;
  }
  return { state, ledger, event };
}

it('divides the CPU time by the real time of the events, and counts the forming of a cluster as its start', () => {
  const { state, ledger, event } = createTrial();
  event('n1', 100);
  event(clientsId, 100, () => state.events.push({ name: episodeNote }));
  event('n1', 300);
  event('n2', 100);
  event(clientsId, 250);
  event(clientsId, 0);
  state.realMs += 150;
  expect(describeTimeSpent(ledger.divide(500))).toEqual([
    'CPU time: starts 20%, n1 30%, n2 10%, clients 25%, pitchpole 15%',
  ]);
});

it('names a poll for the work until its answer, but not while it only waits', () => {
  const { state, ledger, event } = createTrial();
  let end = () => {};
  event(clientsId, 0, () => (end = ledger.poll('`assemble`')));
  event('n1', 400);
  event(clientsId, 0, end);
  event(clientsId, 0, () => ledger.poll('`inspect`'));
  state.simulated += 1e9;
  event('n1', 600);
  event('n1', 0);
  expect(describeTimeSpent(ledger.divide(1000)).slice(1)).toEqual([
    'the poll `assemble` took about 40% of the CPU time',
  ]);
});

it.each([true, false])('names the package whose timers take much time (they repeat: %s)', (repeats) => {
  const { ledger, event } = createTrial();
  const inDriver = runInThisContext('(make) => make()', { filename: '/app/node_modules/kafkajs/queue.js' });
  for (let count = 0; count < 610; count++) {
    event(clientsId, 1, () => inDriver(() => ledger.timer(repeats))?.());
    event('n1', 3);
  }
  expect(describeTimeSpent(ledger.divide(1000))).toContain('the timers of `kafkajs` took about 25% of the CPU time');
});
