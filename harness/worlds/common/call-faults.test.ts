import { expect, test } from 'vitest';
import type { Call } from '../../core/model/types.ts';
import { injectAt } from './call-faults.ts';

test.each([
  ['kill-before', true, ['kill', 'reset']],
  ['kill-after', true, ['let through', 'kill']],
  ['kill-after', false, ['kill', 'let through']],
] as const)('%s at a call (one-way: %s) takes the steps %j', async (fault, isOneWay, expected) => {
  const steps: string[] = [];
  const step = (how: string) => ({ took: steps.push(how) > 0, how });
  const link = { from: 'worker', to: 'broker', label: 'basic.ack' };
  const call: Call = {
    ...link,
    id: 0,
    connection: 0,
    protocol: 'amqp',
    request: '',
    sentAt: 0,
    ...(isOneWay && { isOneWay }),
  };
  const cluster = { roles: {}, inject: async () => ({ evidence: step('kill'), heal: async () => step('start') }) };
  await injectAt(call, { ...link, occurrence: 1, fault }, cluster, async (isReset) =>
    step(isReset ? 'reset' : 'let through'),
  );
  expect(steps).toEqual(expected);
});
