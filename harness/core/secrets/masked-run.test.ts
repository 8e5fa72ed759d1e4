import { expect, test } from 'vitest';
import { createRecorder } from '../history/history.ts';
import type { HistoryHeader, Json } from '../model/types.ts';
import { HarnessError } from '../util/errors.ts';
import { maskedRun } from './masked-run.ts';
import { unmasked } from './records.ts';
import { createSecrets, type Secrets } from './secrets.ts';

type Perform = (input: Json, output: Json) => void;

async function record(steps: (perform: Perform, secrets: Secrets) => void) {
  const secrets = createSecrets();
  const [streamed, rewritten]: [string[], string[]] = [[], []];
  const sink = (line: string): number => streamed.push(line);
  const rewrite = (lines: readonly string[]): number => rewritten.push(...lines);
  const { history } = await maskedRun(secrets, { world: 'docker', sink, rewrite }, async (write) => {
    const recorder = createRecorder({} as HistoryHeader, write);
    steps((input, output) => {
      const index = recorder.invoke({ action: 'placeOrder', key: 'placeOrder-1', input }, 0, 'shop-db', 0, 'main');
      recorder.complete(index, { type: 'ok', output }, 1);
    }, secrets);
    return { history: recorder.end(2) };
  });
  const outputsOf = (lines: string[]): Json[] => lines.flatMap((line) => JSON.parse(line).completion?.output ?? []);
  return { secrets, operations: history.operations, streamed: outputsOf(streamed), rewritten: outputsOf(rewritten) };
}

test('equal secrets stay equal and distinct ones distinct, even if they are learned late', async () => {
  const { operations, streamed, rewritten } = await record((perform, secrets) => {
    perform(null, 'session-a');
    secrets.learnHeaders([['cookie', 'a=session-a; b=session-b']]);
    perform(null, 'session-a');
    perform(null, { 'session-b': { accessToken: 'session-c' } });
  });
  expect(rewritten).toEqual(['***1***', '***1***', { '***2***': { accessToken: '***3***' } }]);
  expect(operations.map(({ completion }) => completion.output)).toEqual(rewritten);
  expect(streamed[0]).toBe(streamed[1]);
});

test('a password that is also a name or a word changes no operation', async () => {
  const steps = (perform: Perform): void => perform(['append', 1], { status: 'paid', id: 'placeOrder-1' });
  const { operations } = await record((perform, secrets) => {
    for (const password of ['placeOrder', 'shop-db', 'append', 'paid', 'status', 'main']) secrets.learn(password, 'PW');
    steps(perform);
  });
  expect(operations).toEqual((await record(steps)).operations);
});

test('a script from a masked history has the original inputs', async () => {
  const input = { token: 'from-a-variable', password: 'made-up-by-the-test', apiKey: 'from-a-variable-2' };
  const { operations, secrets, rewritten } = await record((perform, secrets) => {
    secrets.learn(input.token, 'API_TOKEN');
    perform(input, input);
  });
  expect(rewritten).toEqual([{ ...input, token: '***API_TOKEN***', apiKey: '***API_TOKEN***-2' }]);
  expect(operations.map(({ input }) => input)).toEqual(rewritten);
  const scripted = operations.map((operation) => ({ ...operation, at: 0, phase: 'main' as const }));
  expect(unmasked({ duration: 1, operations: scripted }, secrets).operations).toMatchObject([{ input }]);
});

test('an error keeps its code and loses its secrets', async () => {
  const failed = record((_, secrets) => {
    secrets.learn('hunter2');
    throw new HarnessError({ code: 'missing', message: 'a hunter2', hint: 'b hunter2', cause: new Error('hunter2') });
  });
  const stack = expect.not.stringContaining('hunter2');
  await expect(failed).rejects.toMatchObject({
    code: 'missing',
    message: 'a ***',
    hint: 'b ***',
    stack,
    cause: { stack },
  });
});

test('a target that holds its output writes no secret that is learned late, not even for a while', async () => {
  const secrets = createSecrets();
  const written: string[] = [];
  const output = { world: 'docker', target: { system: { holdsOutput: true } }, rewrite() {} } as const;
  await maskedRun(secrets, { ...output, sink: (line) => written.push(line) }, async (write) => {
    const recorder = createRecorder({} as HistoryHeader, write);
    recorder.event({ at: 0, node: 'app', kind: 'note', name: 'seen', data: 'made q8Zr71kLm' });
    secrets.learn('q8Zr71kLm');
    return { history: recorder.end(1) };
  });
  expect(written.join()).toContain('made ***');
  expect(written.join()).not.toContain('q8Zr71kLm');
});
