/** What the adapters of `retry`, `circuit-breaker` and `bulkhead` share: their references speak one protocol. */
import type { ContractCall } from '../../api/index.ts';
import type { Adapter } from './serve.ts';
import type { Bridge } from './stub-nodes.ts';

export const callTo =
  (to: string) =>
  async ({ post }: ContractCall): Promise<boolean> =>
    (await post<{ outcome: string }>('/', { action: 'call', to })).outcome === 'ok';

export const stretching =
  (...names: readonly string[]): Adapter['settings'] =>
  (settings, stretch) =>
    Object.fromEntries(names.map((name) => [name, stretch * Number(settings[name])]));

export const dependency: Bridge = async ({ id = null, key = null, leftMs }, ask, { self, settings }) => {
  const timeoutMs = Number(leftMs ?? settings.callTimeoutMs ?? settings.attemptTimeoutMs);
  const response = await ask({ host: `${self}.example`, request: 'POST /', body: { key }, timeoutMs });
  if (response === undefined) return undefined;
  return { type: 'answer', id, outcome: response.status < 400 ? 'ok' : response.status < 500 ? 'bad' : 'error' };
};
