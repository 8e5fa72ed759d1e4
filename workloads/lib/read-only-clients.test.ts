import { describe, expect, test } from 'vitest';
import type { Generator } from '../../harness/core/generators/generator.ts';
import type { Invocation } from '../../harness/core/model/types.ts';
import { createRandom } from '../../harness/core/util/random.ts';
import { linKv } from '../lin-kv.ts';
import { txnRwRegister } from '../txn-rw-register.ts';
import { planOf } from './drive.fixture.ts';

const isRead = ({ action, input }: Invocation): boolean =>
  action === 'read' || !/"w"|^\[?\d/.test(JSON.stringify(input));

/** Runs a load on three nodes that answer reads at once and writes never. Returns the threads that still work at the end. */
function unblockedThreads(generator: Generator, threads: number): number[] {
  const random = createRandom(1);
  let free = Array.from({ length: threads }, (_, thread) => thread);
  let current = generator;
  for (let second = 0; second < 200 && free.length > 0; second++) {
    const step = current.next({ now: second * 1e9, random, free, threads, nodes: ['n1', 'n2', 'n3'] });
    if (step.kind === 'done') break;
    current = step.next;
    if (step.kind === 'invoke' && !isRead(step.invocation)) free = free.filter((thread) => thread !== step.thread);
  }
  return free;
}

describe.each([linKv, txnRwRegister])('when writes block in $name', (workload) => {
  test('one client of each node keeps reading', () => {
    expect(unblockedThreads(workload.generator(planOf({ readOnlyClients: 1 })), 9)).toEqual([0, 1, 2]);
    expect(unblockedThreads(workload.generator(planOf()), 9)).toEqual([]);
  });

  test('the only client of a node still writes', () => {
    expect(unblockedThreads(workload.generator(planOf({ readOnlyClients: 1 })), 3)).toEqual([]);
  });
});
