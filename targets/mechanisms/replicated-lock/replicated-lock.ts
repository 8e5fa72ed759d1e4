/** The lock on the consensus mechanism (P13 on P5): its nodes are those of `lock`, but for the lock itself, of which there are several. */
import type { NodeFactory } from '../../../harness/core/model/node.ts';
import { reference as consensus } from '../consensus/settings.ts';
import { lockNode } from '../lock/lock.ts';
import { reference as lock } from '../lock/settings.ts';
import { createServer } from './server.ts';

export { lockClient } from '../lock/client.ts';

export const reference = {
  ...consensus,
  ...lock,
  /** A grant waits until a majority knows of its token; without it a service has many in advance. */
  asksForEachToken: true,
} as const;

export const replicatedLockNode: NodeFactory = (environment, variant) =>
  environment.roles[environment.self] === 'lock' ? createServer(environment, variant) : lockNode(environment, variant);
