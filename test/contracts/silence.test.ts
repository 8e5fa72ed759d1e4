/** A service that is silent under a fault breaks no rule about answers, but must not pass for that. */

import { expect, test } from 'vitest';
import { setUp } from '../../bench/contracts/detect.ts';
import type { ClientFactory, Target } from '../../harness/core/model/target.ts';
import type { Completion } from '../../harness/core/model/types.ts';
import { untestedOf } from '../../harness/core/model/verdict.ts';
import { assert } from '../../harness/core/util/errors.ts';
import { runOnce, type WorldFactory } from '../../harness/run/run.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';
import { targets } from '../../targets/catalogue.ts';
import { faultsOf } from '../../workloads/contracts/parts/rows/timeline.ts';
import { lacksOf } from '../testing/witnesses.ts';

const timeout: Completion = { type: 'info', error: 'no answer within 3000 ms' };

test.each([
  ['rate-limit', 'store-down'],
  ['fan-out', 'late-answers'],
  ['events', 'consumer-killed'],
  ['events', 'acknowledgement-lost'],
  ['stream', 'link-cut'],
  ['batch', 'slow-flush'],
  ['cache', 'concurrent-misses'],
  ['proxy', 'all-checks-fail'],
  ['shadow', 'shadow-fails'],
])('%s lacks a witness in %s if each request under a fault times out', async (mechanism, scenario) => {
  expect(await gapsOf(mechanism, scenario)).toEqual([]);
  expect(await gapsOf(mechanism, scenario, timeout)).toContainEqual(expect.stringContaining('was answered under'));
});

test.each<[string, string, Completion]>([
  ['events', 'broker-down', timeout],
  ['proxy', 'backends-hang', timeout],
  ['rate-limit', 'store-down', { type: 'info', error: 'HTTP 500 Redis timed out', notes: { status: 500 } }],
])('%s passes %s with errors that the fault explains', async (mechanism, scenario, answer) => {
  expect(await gapsOf(mechanism, scenario, answer)).toEqual([]);
});

/** Lists what a passing run of the reference left untested. @param answer replaces the answers while a fault is in place */
async function gapsOf(mechanism: string, scenario: string, answer?: Completion): Promise<readonly string[]> {
  const reference = Object.values<Target>(targets).find(({ name }) => name === mechanism);
  assert(reference !== undefined, `the catalogue has ${mechanism}`);
  const { target: correct, common } = await setUp(reference, { seed: 1 });
  let hasFault = (): boolean => false;
  const createWorld: WorldFactory = (options) => {
    hasFault = () => faultsOf(options.recorder.soFar()).some(({ until }) => !Number.isFinite(until));
    return common.createWorld(options);
  };
  const replacing =
    (create: ClientFactory): ClientFactory =>
    (connection, settings) => {
      const client = create(connection, settings);
      return {
        ...client,
        invoke(invocation, done) {
          const replacement = hasFault() ? answer : undefined;
          client.invoke(invocation, (completion) => done(replacement ?? completion));
        },
      };
    };
  const clients = Object.entries(correct.clients).map(([name, create]) => [name, replacing(create)]);
  const target = { ...correct, clients: Object.fromEntries(clients) };
  const selected = target.patterns
    .flatMap((pattern) => testsOf(pattern).map((test) => ({ target, pattern, test })))
    .find(({ test }) => test.name === scenario);
  assert(selected !== undefined, `the reference has the scenario ${scenario}`);
  const run = await runOnce({ ...runConfigOf(selected, 'sim'), ...common, createWorld });
  expect(run.valid).toBe('valid');
  return [...untestedOf(run.verdicts), ...lacksOf(run)];
}
