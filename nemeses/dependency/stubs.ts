/** The part of `dependency` that acts on a service's stubs. */
import type { FaultContext, Topology } from '../../harness/core/faults/cluster.ts';
import { hostsNamed, withServices } from '../../harness/core/faults/topology.ts';
import { formatDuration, percent } from '../../harness/core/measure/format.ts';
import { type StubFault, stubFailures } from '../../harness/core/model/stub.ts';
import type { JsonObject } from '../../harness/core/model/types.ts';
import { choiceOption, durationOption, numberOption, refuse, stringOption } from '../options.ts';
import { selectionOptions } from '../select-nodes.ts';

export const stubOptions = ['failure', 'status', 'field', 'route', 'contains', 'every', 'times', 'capacity'] as const;

function read(options: JsonObject) {
  const latency = durationOption(options, 'latencyMs', 0);
  const onlyDelays = latency > 0 && (options.failure ?? options.status ?? options.every ?? options.times) === undefined;
  return {
    latency,
    rate: Math.min(1, numberOption(options, 'failureRate', onlyDelays ? 0 : 1)),
    failure: choiceOption(options, 'failure', stubFailures, 'error'),
    status: numberOption(options, 'status', 503, 400),
    field: stringOption(options, 'field', undefined),
    route: stringOption(options, 'route', undefined),
    contains: stringOption(options, 'contains', undefined),
    every: Math.floor(numberOption(options, 'every', 1, 1)),
    times: numberOption(options, 'times', Number.POSITIVE_INFINITY, 1),
    capacity: numberOption(options, 'capacity', Number.POSITIVE_INFINITY, 1),
  };
}

const chosenHosts = ({ target = 'all' }: JsonObject, hosts: readonly string[]): readonly string[] =>
  target === 'all' ? hosts : hostsNamed(String(target), hosts);

export function validateForStubs(options: JsonObject, stubs: NonNullable<Topology['stubRoutes']>): void {
  const { route, latency, failure, status, field } = read(options);
  const all = stubs.map(({ host }) => host);
  const hosts = chosenHosts(options, all);
  if (hosts.length === 0) refuse('target', options.target, `Give the host of a stub: ${withServices(all).join(', ')}.`);
  const routes = [...new Set(stubs.filter(({ host }) => hosts.includes(host)).flatMap((stub) => stub.routes))];
  if (route !== undefined && !routes.includes(route)) refuse('route', route, `Give one of ${routes.join(', ')}.`);
  if (options.capacity !== undefined && latency === 0)
    refuse('capacity', options.capacity, 'Add `latencyMs`, the time that each request takes.');
  if (options.status !== undefined && (failure !== 'error' || status > 599 || !Number.isInteger(status))) {
    refuse('status', status, "Give a status from 400 to 599, and only with `failure: 'error'`.");
  }
  if (failure === 'alter-reply' && field === undefined)
    refuse('failure', failure, 'Add `field`, the field of the answer to change.');
  if (failure !== 'alter-reply' && field !== undefined)
    refuse('field', field, "Give it only with `failure: 'alter-reply'`.");
  const other = selectionOptions.find((name) => name !== 'target' && options[name] !== undefined);
  if (other !== undefined) refuse(other, options[other], 'Remove it: only `target` selects a stub.');
}

export async function injectOnStubs(
  { cluster, random, record, inflict }: FaultContext,
  options: JsonObject,
): Promise<void> {
  const { latency, rate, failure, status, field, route, contains, every, times, capacity } = read(options);
  const hosts = chosenHosts(options, cluster.stubs?.hosts ?? []);
  let [seen, failed] = [0, 0];
  const fault: StubFault = {
    status,
    field,
    capacity,
    matches: (host, { route: own, path, query, text }) =>
      hosts.includes(host) &&
      own === (route ?? own) &&
      (contains === undefined || [path, text, ...Object.values(query)].some((part) => part.includes(contains))),
    failure: () => (++seen % every === 0 && random.chance(rate) && failed++ < times ? failure : undefined),
    ...(latency > 0 && { delay: () => cluster.sleep(latency) }),
  };
  const parts = [
    rate > 0 &&
      `${failure === 'error' ? `HTTP ${status}` : failure}${rate / every < 1 ? ` for ${percent(rate / every)}` : ''}`,
    field !== undefined && `another \`${field}\``,
    Number.isFinite(times) && (times === 1 ? 'once' : `up to ${times} times`),
    latency > 0 && `${formatDuration(latency)} latency`,
    Number.isFinite(capacity) && `${capacity} at a time`,
  ];
  const where = [...hosts, route, contains && `with ${contains}`].filter(Boolean).join(' ');
  record([], `${where}: ${parts.filter(Boolean).join(', ')}`);
  const active = cluster.stubs?.inject?.(fault);
  if (active !== undefined) await inflict(Promise.resolve(active));
}
