/**
 * Finds the write that may have replaced a lost one: an overlapping request wrote the same resource, row or key, and its value
 * lacks the lost request's key.
 */
import type { Call, History, Nanos, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly, Verdict } from '../../harness/core/model/verdict.ts';
import type { TracedRequest } from '../../harness/core/trace/trace.ts';
import { type Attribution, wordPattern } from './attribution.ts';

export interface Write {
  readonly operation: number;
  /** Such as `PUT /lists/1`, `SET list` or `UPDATE lists WHERE id = $2 -- 1`. */
  readonly target: string;
  /** The start of the body or statement. */
  readonly text: string;
  readonly from: Nanos;
  readonly to: Nanos;
  /** The `If-Match` header. */
  readonly version?: string | undefined;
}

export interface Race {
  readonly lost: Write;
  readonly competing: Write;
}

/** A request that was lost itself is named only if no other one competed. */
export function raceOf(
  { anomaly, verdicts }: { readonly anomaly?: Anomaly; readonly verdicts: readonly Pick<Verdict, 'anomalies'>[] },
  { operations }: History,
  requests: readonly TracedRequest[],
  attribute: (operation: Operation) => Attribution,
): Race | undefined {
  const lostIn = (one: Anomaly | undefined): Operation[] =>
    (one?.name === 'lost-effect' ? one.operations : [])
      .flatMap((index) => operations[index] ?? [])
      .filter(({ key, completion }) => key !== undefined && completion.type === 'ok');
  const [accepted] = lostIn(anomaly);
  if (accepted?.key === undefined) return undefined;
  const { key, calledAt, returnedAt = calledAt } = accepted;
  const own = writesOf(accepted, attribute(accepted), requests);
  if (own.length === 0) return undefined;
  const lostKey = new RegExp(wordPattern(key));
  const races = operations
    .filter((other) => other.key !== undefined && other.key !== key && other.completion.type !== 'fail')
    .filter((other) => other.calledAt <= returnedAt && (other.returnedAt ?? returnedAt) >= calledAt)
    .flatMap((other) => writesOf(other, attribute(other), requests))
    .filter(({ text }) => !lostKey.test(text))
    .flatMap((competing) => {
      const write = own.find(({ target, from }) => target === competing.target && from <= competing.to);
      return write === undefined ? [] : [{ lost: write, competing }];
    });
  const allLost = new Set(verdicts.flatMap(({ anomalies }) => anomalies.flatMap(lostIn)).map(({ index }) => index));
  const isLost = ({ competing }: Race): number => Number(allLost.has(competing.operation));
  return races.sort((a, b) => isLost(a) - isLost(b) || a.competing.from - b.competing.from)[0];
}

/** The successful writes of an operation that replace a value. An insert or a POST usually adds one. */
function writesOf(
  { index: operation, calledAt, returnedAt = Number.POSITIVE_INFINITY }: Operation,
  { links }: Attribution,
  requests: readonly TracedRequest[],
): Write[] {
  const sent = requests.flatMap(({ method, path, body, headers, status = 500, at, endedAt = at, ...request }) => {
    if (request.operation !== operation || !['PUT', 'PATCH'].includes(method) || status >= 300) return [];
    const version = headers.find(([name]) => name.toLowerCase() === 'if-match')?.[1];
    return [{ operation, target: `${method} ${path}`, text: body?.text ?? '', from: at, to: endedAt, version }];
  });
  const called = [...links].flatMap(([call, { by }]) => {
    if (!('label' in call) || by !== 'key' || call.isError || call.isEmpty) return [];
    const { request: text, sentAt: from, answeredAt: to } = call;
    const target = targetOf(call);
    const isDuring = to !== undefined && from >= calledAt && from <= returnedAt;
    return target !== undefined && isDuring ? [{ operation, target, text, from, to }] : [];
  });
  return [...sent, ...called];
}

function targetOf({ protocol, label, request }: Call): string | undefined {
  if (protocol === 'redis') return /^(?:(?:JSON\.)?SET(?:EX)?|HSET \S+) \S+/i.exec(request)?.[0];
  if (protocol === 'http') return /^(?:PUT|PATCH) \S+/.exec(request)?.[0];
  const [, where, values = ''] = /.*\b(where\b.*?)(?: -- (.*))?$/is.exec(request) ?? [];
  if (!label.startsWith('UPDATE ') || where === undefined) return undefined;
  // A new value may contain commas, so the parameters of the condition are counted from their end of the list.
  const count = new Set(where.match(/\$\d+/g)).size + where.split('?').length - 1;
  const all = values.split(', ');
  const own = /\$1\b/.test(where) ? all.slice(0, count) : all.slice(all.length - count);
  return `${label} ${where}${count === 0 ? '' : ` -- ${own.join(', ')}`}`;
}
