/** A JetStream stream with three replicas. */
import { defineService, type LogOptions, log, type Target } from 'pitchpole';
import { go } from '../containers.ts';

/** By default, NATS syncs every two minutes, so only `sync_interval: always` protects a record from a power loss. */
export const stream = (
  survives: 'kill' | 'power-loss',
  promises: Pick<LogOptions, 'toleratesDamagedMinority'> = {},
  hooks: LogOptions['hooks'] = {},
): Target =>
  defineService({
    name: 'service',
    nodes: 3,
    container: (node, nodes) => ({
      ...go(node, ...nodes),
      environment: survives === 'power-loss' ? { NATS_CONFIG: '/app/synced.conf' } : {},
      dataFolder: '/data',
    }),
    inspect: '/status',
    leads: (state) => state.leads === true,
    implements: log({
      survives,
      failsOver: true,
      ...promises,
      client: {
        append: ({ input, post }) => post('/records', { value: input }),
        poll: ({ input, get }) => get(`/records/${input}`),
      },
      hooks: { trim: ({ input, post }) => post(`/trim/${input}`), ...hooks },
    }),
  });
