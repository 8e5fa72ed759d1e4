/** Sessions, retries and refused connections of a driver, in the simulator. */
import { expect, test } from 'vitest';
import { type ContractCall, clientProgram, lock, log } from '#api/index';
import { searchCoverageOf } from '#harness/core/search/coverage';
import { stepNote } from '#harness/core/search/round';
import type { FullRunResult } from '#harness/run/run';
import { problemsIn } from '../simulated.ts';
import { appendWithRetry, type Call, Driver, kill, logWith, loseAnswers, play, serviceOf, sessions } from './driver.ts';

/** The outcomes of the appends that had this error. */
const outcomesOf = ({ history }: FullRunResult, error: RegExp): Set<string> =>
  new Set(
    history.operations.flatMap(({ action, completion }) =>
      action === 'append' && completion.type !== 'ok' && error.test(completion.error) ? completion.type : [],
    ),
  );

test('a client that repeats a write whose answer was lost fails', async () => {
  const { anomalies } = await play(serviceOf(logWith({ append: appendWithRetry })), 'sim', loseAnswers);
  expect(anomalies).toEqual([expect.stringMatching(/^duplicate/)]);
});

test('the same client without retries passes, and the lost answers are told and counted', async () => {
  const { valid, history } = await play(serviceOf(logWith({})), 'sim', loseAnswers);
  const errors = history.operations.filter(({ completion }) => completion.type !== 'ok');
  expect(valid).toBe('valid');
  expect(errors.length).toBeGreaterThan(0);
  expect(searchCoverageOf(history)?.counts.effects).toEqual({ 'lost answers': errors.length });
  expect(Object(history.events.find(({ name }) => name === stepNote)?.data).text).toContain(
    '20% of the answers to clients are lost',
  );
});

test('an operation whose `open` throws has failed', async () => {
  const run = await play(serviceOf(logWith({})), 'sim', kill);
  expect(outcomesOf(run, /`open` failed/)).toEqual(new Set(['fail']));
  expect(run.valid).toBe('valid');
});

test('a session that opens too late gets no operation, and is closed', async () => {
  const events: string[] = [];
  const late = { ask: () => events.push('used'), close: () => events.push('closed') };
  let opened = 0;
  const open = (call: ContractCall) =>
    opened++ > 0 ? sessions.open(call) : new Promise((resolve) => setTimeout(resolve, 350, late));
  const { history } = await play(serviceOf(logWith({ open }), { timeoutMs: 100 }), 'sim', kill);
  expect(history.operations[0]?.completion).toMatchObject({
    type: 'fail',
    error: '`open` failed: no answer within 300 ms',
  });
  expect(events).toEqual(['closed']);
});

test('a session is closed when its operation times out, and again when that has ended', async () => {
  const events: string[] = [];
  const slow = {
    async ask() {
      await new Promise((resolve) => setTimeout(resolve, 350));
      events.push('ended');
      throw new Error('late');
    },
    close: () => events.push('closed'),
  };
  let opened = 0;
  const open = (call: ContractCall) => (opened++ > 0 ? sessions.open(call) : slow);
  await play(serviceOf(logWith({ open }), { timeoutMs: 100 }), 'sim', kill);
  expect(events).toEqual(['closed', 'ended', 'closed']);
});

test("a driver's refused connection leaves the outcome unknown, even if the operation asked for no address", async () => {
  const append = ({ input }: ContractCall<string>) => new Driver('n1:7000').ask<number>('append', input);
  const poll = ({ input }: ContractCall<number>) => new Driver('n1:7000').ask<[]>('poll', input);
  const run = await play(serviceOf(log({ survives: 'kill', client: { append, poll } })), 'sim', kill);
  expect(outcomesOf(run, /ECONNREFUSED/)).toEqual(new Set(['info']));
});

test('the owner of a lock keeps its session, and shares it with no other', async () => {
  const client = {
    ...sessions,
    acquire: ({ session, key }: Call<never>) => session.ask<boolean>('acquire', key),
    release: ({ session, key }: Call<never>) => session.ask('release', key),
  };
  const contract = lock({ lease: 'none', survives: 'nothing', grantsWhenFree: true, client });
  expect(await problemsIn(serviceOf(contract))).toEqual([]);
});

test.each([
  [{ append() {}, poll() {}, close() {} }, 'no `client.open`'],
  [{ append() {}, poll() {}, open: true }, 'a function as `client.open`'],
  [clientProgram(['client']), 'takes no `clientProgram`'],
])('an unusable client is refused: %#', (client, message) => {
  expect(() => log({ survives: 'kill', client: client as never })).toThrow(message);
});
