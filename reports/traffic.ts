/** Counts the requests of the clients and those to each stub over time. Retries, a breaker or a cache show in their difference. */
import { injectedFaults } from '../harness/core/measure/phases.ts';
import { stubExchangesOf, wasServed } from '../harness/core/measure/stub-traffic.ts';
import type { Fault, History, Nanos } from '../harness/core/model/types.ts';
import { groupBy } from '../harness/core/util/groups.ts';

export interface Traffic {
  /** The length of a bin. */
  readonly step: Nanos;
  readonly faults: readonly Fault[];
  /** The clients come first. A request counts in the bin of its start. */
  readonly rows: readonly { readonly name: string; readonly bins: readonly Bin[] }[];
}

export interface Bin {
  readonly sent: number;
  readonly succeeded: number;
}

const maxBins = 60;

/** Undefined if the history has no requests to stubs. */
export function trafficOf(history: History): Traffic | undefined {
  const toStubs = stubExchangesOf(history).map((one) => ({
    name: `to ${one.host}`,
    at: one.startedAt,
    isOk: wasServed(one),
  }));
  if (toStubs.length === 0) return undefined;
  const ofClients = history.operations
    .filter(({ phase }) => phase !== 'final')
    .map(({ calledAt, completion }) => ({ name: 'from clients', at: calledAt, isOk: completion.type === 'ok' }));
  const requests = [...ofClients, ...toStubs.sort((a, b) => Number(a.name > b.name) - Number(a.name < b.name))];
  const faults = injectedFaults(history);
  const times = [...requests.map(({ at }) => at), ...faults.map(({ from, until = from }) => until)];
  const end = times.reduce((latest, at) => Math.max(latest, at));
  const step = roundUp(Math.max(1e6, end / maxBins));
  const rows = [...groupBy(requests, ({ name }) => name)].map(([name, own]) => {
    const byBin = groupBy(own, ({ at }) => Math.floor(at / step));
    const bins = Array.from({ length: Math.floor(end / step) + 1 }, (_, index) => byBin.get(index) ?? []);
    return { name, bins: bins.map((all) => ({ sent: all.length, succeeded: all.filter(({ isOk }) => isOk).length })) };
  });
  return { step, faults, rows };
}

/** To 1, 2 or 5 times a power of ten. */
function roundUp(time: Nanos): Nanos {
  const power = 10 ** Math.floor(Math.log10(time));
  return power * ([1, 2, 5].find((factor) => factor * power >= time) ?? 10);
}
