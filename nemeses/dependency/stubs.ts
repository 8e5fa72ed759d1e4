/** The part of `dependency` that acts on a service's stubs. */
import type { FaultContext, Topology } from '../../harness/core/faults/cluster.ts';
import { hostsNamed, withServices } from '../../harness/core/faults/topology.ts';
import { formatDuration, percent } from '../../harness/core/measure/format.ts';
import { type RetryAfter, type StubFault, stubFailures } from '../../harness/core/model/stack/stub.ts';
import type { Json, JsonObject } from '../../harness/core/model/types.ts';
import { choiceOption, durationOption, numberOption, refuse, stringOption } from '../options.ts';
import { selectionOptions } from '../select-nodes.ts';

const failureOptions = ['failure', 'status', 'retryAfter', 'retryAfterAs', 'field'] as const;
export const stubOptions = [...failureOptions, 'answers', 'route', 'contains', 'every', 'times', 'capacity'] as const;

const answerOptions: readonly string[] = [...failureOptions, 'latencyMs'];
const listOptions = ['answers', 'target', 'route', 'contains'];

function read(options: JsonObject) {
  const latency = durationOption(options, 'latencyMs', 0);
  const retryAfter = retryAfterOf(options);
  const onlyDelays =
    latency > 0 && (options.failure ?? options.status ?? retryAfter ?? options.every ?? options.times) === undefined;
  return {
    latency,
    retryAfter,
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

function retryAfterOf(options: JsonObject): RetryAfter | undefined {
  if ((options.retryAfter ?? options.retryAfterAs) === undefined) return undefined;
  const seconds = numberOption(options, 'retryAfter', 1);
  if (!Number.isInteger(seconds) || (options.failure ?? 'error') !== 'error')
    refuse('retryAfter', seconds, "Give whole seconds, and only with `failure: 'error'`.");
  return { seconds, as: choiceOption(options, 'retryAfterAs', ['seconds', 'date', 'none'], 'seconds') };
}

const isAnswer = (answer: Json): answer is JsonObject =>
  typeof answer === 'object' && answer !== null && Object.keys(answer).every((name) => answerOptions.includes(name));

/** Each as the options of a fault of its own. */
function answersOf(options: JsonObject): readonly JsonObject[] | undefined {
  const { answers } = options;
  if (answers === undefined) return undefined;
  if (!Array.isArray(answers) || answers.length === 0 || !answers.every(isAnswer))
    return refuse('answers', answers, `Give a list of objects with any of ${answerOptions.join(', ')}.`);
  const other = Object.keys(options).find((name) => !listOptions.includes(name));
  if (other !== undefined) refuse(other, options[other], 'Remove it: `answers` says what happens to each request.');
  return answers.map((answer) => ({ ...answer, failureRate: failureOptions.some((name) => name in answer) ? 1 : 0 }));
}

const chosenHosts = ({ target = 'all' }: JsonObject, hosts: readonly string[]): readonly string[] =>
  target === 'all' ? hosts : hostsNamed(String(target), hosts);

export function validateForStubs(options: JsonObject, stubs: NonNullable<Topology['stubRoutes']>): void {
  const { route, latency, failure, status, field } = read(options);
  for (const answer of answersOf(options) ?? []) validateForStubs(answer, stubs);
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

export async function injectOnStubs(context: FaultContext, options: JsonObject): Promise<void> {
  const { cluster, record, inflict } = context;
  const { route, contains } = read(options);
  const hosts = chosenHosts(options, cluster.stubs?.hosts ?? []);
  const where = [...hosts, route, contains && `with ${contains}`].filter(Boolean).join(' ');
  const what = answersOf(options)?.map((answer) => describe(answer) || 'served') ?? [describe(options)];
  record([], `${where}: ${what.join(', then ')}`);
  const active = cluster.stubs?.inject?.(faultOf(context, hosts, options));
  if (active !== undefined) await inflict(Promise.resolve(active));
}

function faultOf(context: FaultContext, hosts: readonly string[], options: JsonObject): StubFault {
  const { cluster, random } = context;
  const { latency, rate, failure, status, retryAfter, field, route, contains, every, times, capacity } = read(options);
  const answers = answersOf(options)?.map((answer) => faultOf(context, hosts, answer));
  let [seen, failed] = [0, 0];
  return {
    ...(answers !== undefined && { answers }),
    status,
    retryAfter,
    field,
    capacity,
    matches: (host, { route: own, path, query, text }) =>
      hosts.includes(host) &&
      own === (route ?? own) &&
      (contains === undefined || [path, text, ...Object.values(query)].some((part) => part.includes(contains))),
    failure: () => (++seen % every === 0 && random.chance(rate) && failed++ < times ? failure : undefined),
    ...(latency > 0 && { delay: () => cluster.sleep(latency) }),
  };
}

function describe(options: JsonObject): string {
  const { latency, rate, failure, status, retryAfter, field, every, times, capacity } = read(options);
  const parts = [
    rate > 0 &&
      `${failure === 'error' ? `HTTP ${status}` : failure}${rate / every < 1 ? ` for ${percent(rate / every)}` : ''}`,
    retryAfter !== undefined && retryAfter.as !== 'none' && `retry after ${retryAfter.seconds} s`,
    field !== undefined && `another \`${field}\``,
    Number.isFinite(times) && (times === 1 ? 'once' : `up to ${times} times`),
    latency > 0 && `${formatDuration(latency)} latency`,
    Number.isFinite(capacity) && `${capacity} at a time`,
  ];
  return parts.filter(Boolean).join(', ');
}
