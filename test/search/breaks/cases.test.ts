/** A new promise, operation or hook needs a case in which a server breaks it, or a reason why it has none. */
import { expect, test } from 'vitest';
import { memberHooks } from '#harness/service/hooks';
import { definition as consensus } from '#workloads/contracts/consensus/contract';
import { definition as keyValue } from '#workloads/contracts/index/contract';
import { definition as log } from '#workloads/contracts/log/contract';
import { workloadPromises } from '#workloads/contracts/parts/workload/promises';
import { definition as replication } from '#workloads/contracts/replication/contract';
import { type Subject, tables } from './cases.ts';

const namesOf = ({
  promises,
  operations,
  hooks = {},
}: typeof log | typeof consensus | typeof keyValue | typeof replication) =>
  [promises.shape, operations, hooks].flatMap(Object.keys);

const names: Record<Subject, string[]> = {
  consensus: namesOf(consensus),
  keyValue: namesOf(keyValue),
  log: namesOf(log),
  replication: namesOf(replication),
  workload: [...Object.keys(workloadPromises.shape), ...memberHooks, 'compact', 'read', 'write', 'cas'],
};

test.each(Object.keys(names) as Subject[])('the cases of %s are complete', (subject) => {
  const { promises, operations, hooks, without } = tables[subject];
  expect([promises, operations, hooks, without].flatMap(Object.keys).sort()).toEqual(names[subject].toSorted());
});
