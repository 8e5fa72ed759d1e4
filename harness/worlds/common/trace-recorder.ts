/**
 * Records the trace of a run, and writes it when the run ends. Secrets are masked only then: that keeps the work away from the
 * load, and a value may turn out to be secret after it was first seen.
 */
import type { Recorder } from '../../core/history/history.ts';
import { injectedFaults } from '../../core/measure/phases.ts';
import type { SystemContainer } from '../../core/model/stack/container.ts';
import type { Nanos, NodeId, Operation } from '../../core/model/types.ts';
import { masked } from '../../core/secrets/classify.ts';
import { createRecordMask, mapStrings, memoizedText } from '../../core/secrets/records.ts';
import type { Secrets } from '../../core/secrets/secrets.ts';
import { distanceTo, sizeOfLine, sizeOfRequest, totalSize, withinBudget } from '../../core/trace/budget.ts';
import type {
  BodyExcerpt,
  HeaderList,
  LogLine,
  Omission,
  RequestRecorder,
  Trace,
  TracedRequest,
} from '../../core/trace/trace.ts';
import { defined } from '../../core/util/defined.ts';
import { writeTrace } from './trace-file.ts';

export interface TracedNode {
  readonly id: NodeId;
  readonly setting: Pick<SystemContainer, 'aliases'>;
}

export interface TraceRecorder {
  output(node: NodeId, text: string): void;
  /** Records the requests of the operation that a client process has just been given. Of others, such as those of `setup`, only the secrets are kept. */
  requestsOf(process: number): RequestRecorder;
  /**
   * Writes the file.
   *
   * @param inOrder corrects the times of the log lines, and sorts them. Default: by the times of `output`.
   */
  save(containers: readonly TracedNode[], inOrder?: (lines: LogLine[]) => LogLine[]): void;
}

/** In characters: all requests, and the lines of each container. */
const defaultLimits = { requests: 32_000_000, lines: 8_000_000 };
/** The characters that are stored of a body, a header, a path or a log line. */
const maxText = 2000;
/** More is held until it has been masked, because half a secret would not be recognized. */
const maxHeldText = 3 * maxText;

type Mutable<T> = { -readonly [Field in keyof T]: T[Field] };

export interface TraceOptions {
  readonly limits?: typeof defaultLimits;
  /** Lines are held on this clock, which already runs before the run's does. Default: real time. */
  readonly elapsed?: () => Nanos;
}

function realStopwatch(): () => Nanos {
  const created = process.hrtime.bigint();
  return () => Number(process.hrtime.bigint() - created);
}

/**
 * @param file undefined if the run is not stored. Its requests are still searched for secrets, because its verdicts are shown.
 * @param now the run's clock, which stands at 0 while the containers start
 */
export function createTraceRecorder(
  file: string | undefined,
  secrets: Secrets,
  recorder: Pick<Recorder, 'soFar'>,
  now: () => Nanos,
  { limits = defaultLimits, elapsed = realStopwatch() }: TraceOptions = {},
): TraceRecorder {
  /** A fault matters most when it begins and when it ends. The first anomaly of a run is often near its start. */
  const moments = (): Nanos[] => [
    0,
    now(),
    ...injectedFaults(recorder.soFar()).flatMap(({ from, until = from }) => [from, until]),
  ];
  const requests = createBoundedList<TracedRequest>('request', limits.requests, sizeOfRequest, moments);
  const lines = new Map<NodeId, BoundedList<LogLine>>();
  const lineMoments = (): Nanos[] => {
    const zero = elapsed() - now();
    return moments().map((at) => at + zero);
  };
  const shared = createHeaderSharing();
  return {
    output(node, text) {
      if (file === undefined) return;
      const list = lines.get(node) ?? createBoundedList('log line', limits.lines, sizeOfLine, lineMoments);
      lines.set(node, list);
      list.add({ at: elapsed(), node, text: held(text) });
    },
    requestsOf(client) {
      const operation = recorder.soFar().operations.findLast(({ process }) => process === client);
      const isOpen = file !== undefined && operation !== undefined && operation.returnedAt === undefined;
      const { index = -1, key = '', action = '' } = operation ?? {};
      for (const name of [key, action]) secrets.exempt(name);
      const excerptOf = (body: string): BodyExcerpt => {
        const text = held(body);
        secrets.learnText(text);
        return { text, length: body.length };
      };
      return ({ body, configured, ...sent }) => {
        secrets.learnHeaders(sent.headers, configured);
        secrets.learnText(sent.path);
        const request: Mutable<TracedRequest> = { operation: index, at: now(), ...sent, headers: shared(sent.headers) };
        if (body !== undefined) request.body = excerptOf(body);
        if (isOpen) requests.add(request);
        return {
          responded(status, responseHeaders) {
            secrets.learnHeaders(responseHeaders);
            Object.assign(request, { endedAt: now(), status, responseHeaders: shared(responseHeaders) });
          },
          read(text) {
            request.responseBody = excerptOf(text);
          },
          failed(error) {
            request.endedAt ??= now();
            request.error = error;
          },
        };
      };
    },
    save(containers, inOrder = (all) => all.sort((a, b) => a.at - b.at)) {
      // A run that never began has no report.
      if (file === undefined || now() === 0) return;
      const zero = elapsed() - now();
      const logs = [...lines.values()].map((list) => list.all());
      const sent = requests.all();
      const arrived = logs.flatMap(({ kept }) => kept);
      // This comes first, because it learns the secrets in the operations' results.
      const operations = maskedOperations(recorder.soFar().operations, secrets);
      writeTrace(file, {
        version: 1,
        services: Object.fromEntries(containers.map((node) => [node.id, serviceOf(node)])),
        requests: mapLazily(sent.kept, (request) => maskedRequest(request, secrets)),
        logs: mapLazily(inOrder(arrived), ({ at, node, text }) => ({
          at: at - zero,
          node,
          text: cut(secrets.mask(text)),
        })),
        masked: operations,
        omissions: [
          ...sent.omissions,
          ...logs
            .flatMap(({ omissions }) => omissions)
            .map((omission) => ({ ...omission, from: omission.from - zero, to: omission.to - zero })),
        ],
      });
    },
  };
}

/** A slice would keep the whole text in memory. */
const held = (text: string): string =>
  text.length > maxHeldText ? Buffer.from(text.slice(0, maxHeldText)).toString() : text;

/** Most headers are the same in request after request, and their copies would be half of what a trace holds. */
function createHeaderSharing(): (headers: HeaderList) => HeaderList {
  const latest = new Map<string, HeaderList[number]>();
  return (headers) =>
    headers.map((header) => {
      const [name, value] = header;
      const earlier = latest.get(name);
      if (earlier?.[1] === value) return earlier;
      latest.set(name, header);
      return header;
    });
}

const cut = (text: string): string => (text.length > maxText ? `${text.slice(0, maxText)}…` : text);

function serviceOf({ id, setting }: TracedNode): string {
  const service = id.replace(/-\d+$/, '');
  return setting.aliases?.includes(service) === true ? service : id;
}

function maskedRequest(request: TracedRequest, secrets: Secrets): TracedRequest {
  const text = (raw: string): string => cut(secrets.mask(raw));
  const headers = (list: TracedRequest['headers']): TracedRequest['headers'] =>
    secrets.maskHeaders(list).map(([name, value]) => [name, cut(value)]);
  const body = (excerpt: BodyExcerpt): BodyExcerpt => ({ ...excerpt, text: text(excerpt.text) });
  return {
    ...request,
    path: text(request.path),
    headers: headers(request.headers),
    ...defined({
      body: request.body && body(request.body),
      responseHeaders: request.responseHeaders && headers(request.responseHeaders),
      responseBody: request.responseBody && body(request.responseBody),
      error: request.error && text(request.error),
    }),
  };
}

/** The page also hides the secrets that the history keeps for a replay. Empty if there are none. */
function maskedOperations(operations: readonly Operation[], secrets: Secrets): NonNullable<Trace['masked']> {
  const inHistory = createRecordMask(secrets);
  inHistory.learn(operations);
  const hideText = memoizedText((text) => secrets.replaceLearned(text, () => masked));
  const hide = <T>(data: T): T => mapStrings(data, hideText);
  return inHistory.apply(operations).flatMap(({ index, input, completion }) => {
    const [shown, output] = [hide(input), hide(completion.output)];
    if (shown === input && output === completion.output) return [];
    return [{ index, input: shown, completion: { ...completion, ...defined({ output }) } }];
  });
}

function* mapLazily<T>(records: readonly T[], change: (record: T) => T): Iterable<T> {
  for (const record of records) yield change(record);
}

interface BoundedList<T> {
  add(record: T): void;
  all(): { readonly kept: readonly T[]; readonly omissions: readonly Omission[] };
}

/** A request grows after it was added, so sizes are added up from time to time. */
const measureEvery = 2000;

/** When the list is full, it drops the records that are furthest from all `moments`. */
function createBoundedList<T extends { readonly at: Nanos }>(
  kind: Omission['kind'],
  limit: number,
  sizeOf: (record: T) => number,
  moments: () => readonly Nanos[],
): BoundedList<T> {
  let kept: T[] = [];
  const omissions: Omission[] = [];
  let added = 0;
  const trim = (target: number): void => {
    if (totalSize(kept, sizeOf) <= limit) return;
    const focus = moments().map((at) => ({ from: at, to: at }));
    const rankOf = ({ at }: T): number => distanceTo(focus, at);
    const trimmed = withinBudget(kept, { kind, limit: target, sizeOf, timeOf: ({ at }) => at, rankOf });
    kept = trimmed.kept;
    omissions.push(...trimmed.omissions);
  };
  return {
    add(record) {
      kept.push(record);
      // Trimming sorts the list, so it makes room for many records.
      if (++added % measureEvery === 0) trim(0.75 * limit);
    },
    all() {
      trim(limit);
      return { kept, omissions };
    },
  };
}
