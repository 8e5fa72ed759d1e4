/** The services around `replicated.mjs`. */
import { type EventsOptions, events, type LockOptions, lock } from '../../api/index.ts';
import { defineService } from '../../api/wrappers.ts';
import type { Target } from '../../harness/core/model/target.ts';
import type { Contract } from '../../harness/service/contracts/contract.ts';

export const failsOver = { failsOver: true, electionTimeout: '1s' } as const;

const serviceOf = (design: string, contract: Contract, nodes = 3): Target =>
  defineService({
    name: 'replicas',
    nodes,
    container: () => ({
      image: 'node:lts-slim',
      command: ['node', '/app/replicated.mjs'],
      mounts: [{ from: new URL('.', import.meta.url), to: '/app' }],
      environment: { DESIGN: design },
      ports: [80],
      dataFolder: '/data',
    }),
    programs: {},
    stubs: { sink: { as: 'sink' } },
    scenario: { recoverWithin: '10s' },
    implements: contract,
  });

export function lockOf(design: string, promises: Partial<LockOptions> = failsOver, nodes = 3): Target {
  const client: LockOptions['client'] = {
    acquire: ({ key, input, post }) => post('/acquire', { key, ...input }),
    renew: ({ key, input, post }) => post('/renew', { key, ...input }),
    release: ({ key, input, post }) => post('/release', { key, ...input }),
  };
  return serviceOf(
    design,
    lock({ lease: '2s', freedWithin: '2100ms', survives: 'kill', tokens: true, client, ...promises }),
    nodes,
  );
}

export function queueOf(design: string, promises: Partial<EventsOptions> = failsOver): Target {
  const client: EventsOptions['client'] = {
    publish: ({ input, post }) => post('/publish', { id: input }),
    take: ({ post }) => post('/take', {}),
  };
  return serviceOf(
    design,
    events({ delivery: 'exactly-once', ordered: true, deliversWithin: '1s', survives: 'kill', client, ...promises }),
  );
}

export const brokerOf = (design: string): Target =>
  serviceOf(
    `consumes ${design}`,
    events({
      ...failsOver,
      consumers: ['n1', 'n2', 'n3'],
      dependency: 'sink',
      delivery: 'at-least-once',
      deliversWithin: '3s',
      survives: 'kill',
      client: { publish: ({ input, post }) => post('/publish', { id: input }) },
    }),
  );
