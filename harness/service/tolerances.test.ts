import { expect, it } from 'vitest';
import { defineService } from '../assembly/define-service.ts';

const service = (address?: string) => () =>
  defineService({
    name: 'store',
    nodes: 1,
    container: () => ({ image: 'store', ports: [80], dataFolder: '/data', ...(address && { address }) }),
    survives: 'kill',
    clients: { register: () => ({ invoke: async () => ({ type: 'ok' as const }), close() {} }) },
    tolerates: ['new-address'],
  });

it('refuses a new address for a node with a fixed one', () => {
  expect(service()).not.toThrow();
  expect(service('10.5.0.2')).toThrow('n1 has a fixed address');
});
