/**
 * Validates the lines of a history file. Fields that are not listed are allowed and kept.
 *
 * This does not use zod, which copies every line that it validates and takes longer to load than a small history takes to check.
 */

import type { HistoryLine } from '../core/history/history.ts';
import { truncate } from '../core/measure/format.ts';
import { storedRound } from './round-schema.ts';
import {
  boolean,
  count,
  type Fields,
  field,
  type Issue,
  integer,
  isRecord,
  json,
  listOf,
  number,
  object,
  oneOf,
  optional,
  record,
  recordOf,
  type Schema,
  string,
} from './schema.ts';

/** Describes what is wrong with a parsed line, or returns undefined if it is a `HistoryLine`. */
export function problemOf(line: unknown): string | undefined {
  const type = isRecord(line) ? line.t : undefined;
  const schema = schemaByType.get(type);
  if (schema === undefined) {
    const types = Object.keys(schemas).join(', ');
    return `expected a line whose \`t\` is one of ${types}, found ${excerpt(JSON.stringify(line))}`;
  }
  const issue = schema(line as Fields);
  if (issue === undefined) return undefined;
  const found = issue.found === undefined ? 'nothing' : excerpt(JSON.stringify(issue.found));
  return `\`${issue.path.join('.')}\` of a line of type \`${type}\`: expected ${issue.expected}, found ${found}`;
}

export const excerpt = (raw: string): string => truncate(raw, 60);

type LineSchema = (line: Fields) => Issue | undefined;

const time = number;

const evidence = listOf(
  object({
    took: boolean,
    how: string,
    nothingToDo: optional(oneOf(true)),
    affected: optional(count),
    torn: optional(oneOf(true)),
    partlyLostAt: optional(listOf(string)),
    isUnstaged: optional(oneOf(true)),
  }),
);

// Nearly all lines are invocations and returns. Spelled out, their checks take a fifth of the time.
const failure = object({ type: oneOf('ok', 'fail', 'info'), error: string });
const phase = oneOf('main', 'final');

const completion: Schema = (value) =>
  isRecord(value) && value.type === 'ok' ? field('output', json(value.output)) : failure(value);

const invocation = (line: Fields): Issue | undefined =>
  field('index', count(line.index)) ??
  field('process', integer(line.process)) ??
  field('node', string(line.node)) ??
  field('action', string(line.action)) ??
  (line.key === undefined ? undefined : field('key', string(line.key))) ??
  field('input', json(line.input)) ??
  (line.phase === undefined ? undefined : field('phase', phase(line.phase))) ??
  field('at', time(line.at)) ??
  (line.due === undefined ? undefined : field('due', time(line.due)));

const completed = (line: Fields): Issue | undefined =>
  field('index', count(line.index)) ?? field('at', time(line.at)) ?? field('completion', completion(line.completion));

const event = object({
  at: time,
  node: string,
  kind: oneOf('started', 'stopped', 'killed', 'power-cut', 'paused', 'resumed', 'crashed', 'note'),
  name: optional(string),
});

const schemas: Readonly<Record<HistoryLine['t'], LineSchema>> = {
  header: object({
    pitchpole: oneOf(2),
    target: string,
    pattern: optional(string),
    test: optional(string),
    label: optional(string),
    world: oneOf('sim', 'docker', 'process'),
    programs: optional(oneOf(true)),
    seed: number,
    variant: record,
    nodes: listOf(string),
    concurrency: count,
    workload: string,
    workloadOptions: optional(record),
    checkers: optional(listOf(string)),
    model: optional(string),
    changed: optional(
      object({
        nodes: optional(count),
        duration: optional(time),
        rate: optional(time),
        concurrency: optional(count),
        workload: optional(string),
        stopEarly: optional(boolean),
        episode: optional(count),
        isTrial: optional(boolean),
        tried: optional(recordOf(recordOf(count))),
        isShrunk: optional(boolean),
        known: optional(listOf(object({ anomaly: optional(string), finding: optional(string) }))),
        continuation: optional(object({ episode: count, elapsed: time })),
        otherFaults: optional(boolean),
        set: optional(record),
      }),
    ),
    sourceWorld: optional(oneOf('sim', 'docker')),
    schedule: listOf(object({ nemesis: string, options: record, at: time, lasts: time, stream: optional(count) })),
    load: optional(
      object({ duration: time, rate: time, recoverWithin: optional(time), failover: optional(oneOf(true)) }),
    ),
    script: optional(
      object({
        duration: time,
        operations: listOf(
          object({
            at: time,
            process: count,
            action: string,
            input: json,
            key: optional(string),
            node: optional(string),
            phase: oneOf('main', 'final'),
          }),
        ),
        finalReads: optional(oneOf(true)),
        watch: optional(time),
      }),
    ),
    facts: optional(record),
    stalls: optional(oneOf(true)),
    boundaries: optional(oneOf(true)),
    standIns: optional(record),
    release: optional(string),
    revision: optional(count),
  }),
  invoke: invocation,
  return: completed,
  fault: object({
    id: count,
    nemesis: string,
    options: record,
    nodes: listOf(string),
    what: string,
    trap: optional(object({ setAt: time, site: optional(string) })),
    mayKill: optional(listOf(string)),
    from: time,
    confirmedAt: optional(time),
    struck: evidence,
    skipped: optional(string),
    lacked: optional(oneOf('leader', 'role')),
    sides: optional(listOf(listOf(string))),
    link: optional(object({ from: string, to: string, isOneWay: boolean })),
  }),
  heal: object({ id: count, until: time, healed: evidence }),
  observe: object({
    at: time,
    node: string,
    state: json,
    metrics: recordOf(number),
    leads: optional(object({ term: number, termless: optional(boolean) })),
  }),
  event: (line) => event(line) ?? storedRound(line),
  message: object({
    id: count,
    from: string,
    to: string,
    kind: string,
    sentAt: time,
    receivedAt: optional(time),
    lost: optional(string),
  }),
  call: object({
    id: count,
    from: string,
    to: string,
    connection: count,
    protocol: oneOf('postgres', 'mysql', 'redis', 'mongodb', 'amqp', 'kafka', 'grpc', 'http', 'tls', 'tcp'),
    label: string,
    request: string,
    reply: optional(string),
    isEmpty: optional(oneOf(true)),
    isError: optional(oneOf(true)),
    isToStub: optional(oneOf(true)),
    isOneWay: optional(oneOf(true)),
    isPush: optional(oneOf(true)),
    sentAt: time,
    answeredAt: optional(time),
  }),
  end: object({ at: time }),
};

const schemaByType = new Map<unknown, LineSchema>(Object.entries(schemas));
