/** The services around `minority.mjs`. */
import { consensus, log, type QuorumOptions, quorum } from '../../api/index.ts';
import { defineService } from '../../api/wrappers.ts';
import type { Contract } from '../../harness/service/contracts/contract.ts';

const both = { survives: 'kill', toleratesDamagedMinority: true, toleratesWipedMinority: true } as const;
const client: QuorumOptions['client'] = {
  write: ({ key, input, post }) => post(`/append/${key}=${input}`),
  read: ({ key, get }) => get(`/read/${key}`),
};
const sizes = { replicas: 3, readQuorum: 2, writeQuorum: 2 };
export const contracts = {
  consensus: (changes = {}) => consensus({ ...both, electionTimeout: '500ms', client, ...changes }),
  quorum: (changes = {}) => quorum({ ...both, ...sizes, consistency: 'read-after-write', client, ...changes }),
  log: (changes = {}) =>
    log({
      ...both,
      failsOver: true,
      client: {
        append: ({ input, post }) => post(`/append/${input}`),
        poll: ({ input, get }) => get(`/poll/${input}`),
      },
      ...changes,
    }),
};

export const serviceOf = (contract: Contract, onDamage = 'repairs', nodes = 3, onLeave = 'refuses') =>
  defineService({
    name: 'copies',
    nodes,
    container: () => ({
      image: 'node:lts-slim',
      command: ['node', '/app/minority.mjs'],
      mounts: [{ from: new URL('.', import.meta.url), to: '/app' }],
      environment: { ON_DAMAGE: onDamage, ON_LEAVE: onLeave },
      ports: [80],
      dataFolder: '/data',
    }),
    programs: {},
    inspect: '/status',
    leads: (state) => state.leads === true && { term: 1 },
    scenario: { recoverWithin: '5s' },
    implements: contract,
  });
