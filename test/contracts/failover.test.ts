import { describe, expect, it } from 'vitest';
import { log } from '../../api/index.ts';
import { defineService } from '../../api/wrappers.ts';
import { problemsIn } from './simulated.ts';

const service = (takesOver: boolean, nodes = 3) =>
  defineService({
    name: 'records',
    nodes,
    container: () => ({
      image: 'node:lts-slim',
      command: ['node', '/app/failover.mjs'],
      mounts: [{ from: new URL('.', import.meta.url), to: '/app' }],
      environment: { TAKES_OVER: String(takesOver) },
      ports: [80],
      dataFolder: '/data',
    }),
    programs: {},
    implements: log({
      survives: 'kill',
      failsOver: true,
      client: {
        append: ({ input, post }) => post(`/append/${input}`),
        poll: ({ input, get }) => get(`/poll/${input}`),
      },
    }),
  });

describe('the promise `failsOver` of a log', () => {
  it('fails a replica that takes over without the records', async () => {
    expect(await problemsIn(service(true), 'failover')).toContain('failover: inconsistent-offsets');
  });

  it('passes a log that waits for its leader', async () => {
    expect(await problemsIn(service(false), 'failover')).toEqual([]);
  });

  it('is refused for one node', () => {
    expect(() => service(false, 1)).toThrow('`failsOver` of `log` needs several `nodes`.');
  });
});
