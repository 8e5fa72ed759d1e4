import { expect, it } from 'vitest';
import { seconds } from '../model/define.ts';
import type { Refusal } from '../util/errors.ts';
import { ProgramChannel } from './channel.ts';

const read = { action: 'read', key: 'k1', input: null };

function setUp() {
  const sent: Record<string, unknown>[] = [];
  const failures: Refusal[] = [];
  let timers: { at: number; action(): void }[] = [];
  let now = 0;
  const channel = new ProgramChannel({
    addresses: { n1: 'n1:80' },
    variant: {},
    write: (text) => sent.push(JSON.parse(text)),
    after: (delay, action) => timers.push({ at: now + delay, action }),
    mask: (text) => text.replaceAll('Heron-42', '***'),
    fail: (error) => failures.push(error),
  });
  function wait(duration: number): void {
    for (const end = now + seconds(duration); now < end;) {
      now += seconds(1);
      const due = timers.filter(({ at }) => at <= now);
      timers = timers.filter(({ at }) => at > now);
      for (const { action } of due) action();
    }
  }
  const respond = (fields: object) =>
    channel.receive(JSON.stringify({ id: sent.findLast(({ id }) => id)?.id, ...fields }));
  function ask(response: object) {
    const completion = channel.ask('n1', read, seconds(2));
    respond(response);
    return completion;
  }
  return { channel, sent, failures, wait, respond, ask };
}

it('keeps a client after a definite failure, and replaces it after an unknown outcome', async () => {
  const { sent, ask } = setUp();
  expect(await ask({ type: 'fail', error: 'not the leader' })).toEqual({ type: 'fail', error: 'not the leader' });
  await ask({ type: 'info', error: 'timeout' });
  expect(await ask({ type: 'ok', output: 5 })).toEqual({ type: 'ok', output: 5 });
  expect(sent.map(({ type, client }) => `${type} ${client}`).join()).toBe(
    'open 1,invoke 1,invoke 1,close 1,open 2,invoke 2',
  );
  expect(sent[1]).toEqual({ type: 'invoke', id: 1, client: 1, node: 'n1', ...read, timeoutMs: 2000 });
});

it('takes a late response for an unknown outcome, and a missing one for a hang', async () => {
  const { channel, failures, wait, respond, ask } = setUp();
  await ask({ type: 'ok' });
  const late = channel.ask('n1', read, seconds(2));
  wait(10);
  expect(await late).toMatchObject({ type: 'info', kind: 'timeout' });
  const hasCome = channel.awaitLate();
  expect(hasCome()).toBe(false);
  respond({ type: 'ok' });
  wait(60);
  expect([hasCome(), failures]).toEqual([true, []]);
  void channel.ask('n1', read, seconds(2));
  wait(23);
  expect(failures[0]?.message).toContain('hangs: it has not responded to `read` at n1 for 23 s');
});

it('gives a program time to start, and a watch any time', async () => {
  const { channel, failures, wait, respond } = setUp();
  const first = channel.ask('n1', read, seconds(2));
  wait(50);
  respond({ type: 'ok' });
  expect((await first).type).toBe('ok');
  const events: unknown[] = [];
  void channel.open('n1').stream({ ...read, action: 'watch' }, (batch) => events.push(batch));
  wait(600);
  respond({ type: 'events', output: [1] });
  expect([events, failures]).toEqual([[[1]], []]);
});

it.each<[string, (channel: ProgramChannel) => void]>([
  ['exited with code 2', (channel) => channel.exited(2)],
  ['printed a line that is not JSON: `login ***`', (channel) => channel.receive('login Heron-42')],
  ['matches no open operation', (channel) => channel.receive('{"id":9,"type":"ok"}')],
  ['has events for `read`', (channel) => channel.receive('{"id":1,"type":"events","output":[]}')],
  [
    'got an unexpected answer to `read` at n1 (404)',
    (channel) => channel.receive('{"id":1,"type":"info","error":"404","kind":"bad-request"}'),
  ],
])('ends the run, with the masked log, if the program has a mistake: %s', async (message, act) => {
  const { channel, failures } = setUp();
  const completion = channel.ask('n1', read, seconds(2));
  channel.logged('connecting with Heron-42');
  act(channel);
  await expect(completion).rejects.toThrow(message);
  expect(failures.map((error) => error.message)).toEqual([expect.stringContaining('connecting with ***')]);
});

it('lets the service give an unexpected answer to an action that has worked', async () => {
  const { ask, failures } = setUp();
  await ask({ type: 'ok' });
  await ask({ type: 'info', error: '404', kind: 'bad-request' });
  expect(failures).toEqual([]);
});

it('shows the stacks of a data race in the program', () => {
  const { channel, failures } = setUp();
  for (const line of ['WARNING: DATA RACE', 'Read at 0x1 by goroutine 7:', '  main.get()', '='.repeat(18)])
    channel.logged(line);
  expect(failures[0]?.message).toMatch(/has reported a data race in main\.get.*goroutine 7/s);
});

it('shows a panic, however many stacks follow it', () => {
  const { channel, failures } = setUp();
  for (const line of ['panic: no key', ...Array.from({ length: 100 }, (_, number) => `goroutine ${number}`)])
    channel.logged(line);
  channel.exited(2);
  expect(failures[0]?.message).toMatch(/panic: no key.*….*goroutine 99/s);
});
