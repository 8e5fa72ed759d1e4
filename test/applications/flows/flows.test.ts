import { describe, expect, expectTypeOf, test } from 'vitest';
import { exactlyOnce, type Flow, flow, type Json, type RunConfig } from '#api/index';
import type { Invocation } from '#harness/core/model/types';
import { createRandom } from '#harness/core/util/random';
import { scriptOf } from '#harness/run/script';
import { type ResolvedAction, resolveActions } from '#harness/service/actions/action';
import { requestOf } from '#harness/service/actions/requests';
import { afterEarlierSteps } from '#harness/service/actions/steps';
import { programOf, simulate } from './simulate.ts';

const withCart = flow({ input: ({ index }) => ({ product: index }) }).step('cart', ({ input, post }) =>
  post<{ id: number }>('/carts', input),
);
const buyOf = (idempotent: boolean) =>
  withCart
    .step('pay', ({ outputs, post }) => post(`/carts/${outputs.cart.id}/pay`), { idempotent })
    .read('show', ({ outputs, get }) => get(`/carts/${outputs.cart.id}`));
const charged = exactlyOnce('charged', {
  action: 'buy.pay',
  id: ({ outputs }) => outputs.cart?.id,
  read: ({ get }) => get<number[]>('/charges'),
  within: '1s',
});
const run = (buy: Flow, bug = 'none', config: Partial<RunConfig> = {}) =>
  simulate({ programs: { web: programOf('store', bug) }, actions: { buy }, invariants: [charged] }, config);

test('each step runs once the one before it is accepted, and only an idempotent one is repeated', async () => {
  const [result, again] = [await run(buyOf(true)), await run(buyOf(true))];
  expect([result.valid, result.doubts, result.hash]).toEqual(['valid', [], again.hash]);
  const flows = new Map<string, string>();
  for (const { key, action, completion } of result.history.operations) {
    if (key) flows.set(key, `${flows.get(key) ?? ''}${action.slice(4)}:${completion.type} `);
  }
  const texts = [...flows.values()];
  for (const text of texts) expect(text).toMatch(/^cart:ok ((pay:fail )*|(pay:ok )+(show:ok (pay:ok )*)?)$/);
  expect(texts).toEqual(expect.arrayContaining(['cart:ok pay:fail ', 'cart:ok pay:ok pay:ok show:ok ']));
  expect(JSON.stringify(result.history)).not.toContain('token-of-cart');
});

test.each([
  ['charges-declined', false, 'rejected-but-applied'],
  ['charges-repeats', true, 'duplicate-effect'],
  ['twice-then-502', false, 'duplicate-effect'],
])('a second step that %s fails', async (bug, idempotent, anomaly) => {
  const { verdicts } = await run(buyOf(idempotent), bug);
  expect(verdicts[0]?.anomalies[0]).toMatchObject({ name: anomaly, because: expect.stringMatching(/buy-\d+ \(\d+\)/) });
});

test('a script gives each step the outputs of its own run, and leaves out a step without them', async () => {
  const whole = scriptOf((await run(buyOf(false))).history, 2e9);
  const operations = whole.operations
    .filter(({ key, action }) => key === 'buy-9' || (key === 'buy-7' && action !== 'buy.cart'))
    .map((operation) => ({ ...operation, at: 0 }));
  const { history } = await run(buyOf(false), 'none', { script: { ...whole, operations } });
  expect(history.operations).toMatchObject([
    { action: 'buy.cart' },
    { action: 'buy.pay', input: { outputs: { cart: { id: 1 } } } },
    { action: 'buy.show', completion: { output: { paid: true } } },
  ]);
});

test('a driver can run the earlier steps, and gets the request of a later one', async () => {
  const actions = resolveActions({ buy: buyOf(true) });
  const show = requestOf('buy.show', actions.get('buy.show') as ResolvedAction, 4, createRandom(1));
  expect(await afterEarlierSteps(actions, show, async ({ action }) => ({ type: 'ok', output: action }))).toEqual({
    action: 'buy.show',
    key: 'buy-4',
    input: { input: { product: 4 }, outputs: { cart: 'buy.cart', pay: 'buy.pay' } },
  } satisfies Invocation);
  expect(await afterEarlierSteps(actions, show, async () => ({ type: 'info', error: 'HTTP 502' }))).toBe(
    'the earlier step `buy.cart` was not accepted (HTTP 502)',
  );
});

test('the types of the input and the outputs are inferred', () => {
  buyOf(true).step('last', async ({ input, outputs }) => {
    expectTypeOf(input).toEqualTypeOf<{ product: number }>();
    expectTypeOf(outputs.cart).toEqualTypeOf<{ id: number }>();
    expectTypeOf(outputs.pay).toEqualTypeOf<Json>();
    expectTypeOf(outputs).not.toHaveProperty('last');
  });
});

describe('a mistake gets one sentence', () => {
  type Wrong = { crt: object; cart: { uuid: string; owner: { id: number } } };
  const paying = (path: (outputs: Wrong) => string) =>
    withCart.step('pay', ({ outputs, post }) => post(path(outputs as unknown as Wrong)));

  test.each<[(outputs: Wrong) => string, RegExp]>([
    [({ crt }) => `/carts/${crt}/pay`, /^The step `buy.pay` needs `outputs.crt`, but no step of that name ran before/],
    [
      ({ cart }) => `/carts/${cart.uuid}/pay`,
      /^The step `buy.pay` needs `outputs.cart.uuid`, but `cart` returned {"id":1,/,
    ],
    [({ cart }) => `/carts/${cart.owner.id}/pay`, /needs `outputs.cart.owner`, but/],
  ])('a missing output: %s', (path, message) => expect(run(paying(path))).rejects.toThrow(message));

  test('a missing output that leaves no trace in the request explains why the step is never accepted', async () => {
    const { verdicts } = await run(paying(({ cart }) => `/carts/${Number(cart.uuid)}/pay`));
    expect(verdicts[1]?.summary).toMatch(/`buy.pay` was never accepted .*: it needs `outputs.cart.uuid`/);
  });

  test.each<[Flow, string]>([
    [flow(), 'The flow `buy` has no steps.'],
    [withCart.step('cart', async () => 1), 'The name `buy.cart` is used twice.'],
    [withCart.step('a.b', async () => 1), 'The flow `buy` has "a.b" as the name of a step.'],
    [withCart.step('pay', async () => 1, { weight: 2 } as never), 'The step `buy.pay` has no option `weight`.'],
  ])('%#: an invalid flow', (buy, message) => expect(() => resolveActions({ buy })).toThrow(message));
});
