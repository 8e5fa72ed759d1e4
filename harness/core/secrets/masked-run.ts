/** Masks what leaves a run: the lines of its history, its result and its error. Clients and checkers see the exact values. */
import type { History } from '../model/types.ts';
import { createRecordMask, type OperationPart } from './records.ts';
import type { Secrets } from './secrets.ts';

type Sink = (line: string) => void;

export interface HistoryOutput {
  readonly sink?: Sink;
  readonly rewrite?: (lines: readonly string[]) => void;
  readonly world: History['header']['world'];
  readonly target?: { readonly system?: { readonly holdsOutput?: boolean } };
}

/** A value may turn out to be secret after its line was recorded, so all lines are masked again when the run ends. */
export async function maskedRun<Result extends { readonly history: History }>(
  secrets: Secrets,
  { sink, rewrite, world, target }: HistoryOutput,
  run: (sink: Sink | undefined) => Promise<Result>,
): Promise<Result> {
  const [early, final] = [createRecordMask(secrets), createRecordMask(secrets)];
  // Only a run in real time needs its lines stored at once: a simulated one can be repeated.
  const isHeld = (world === 'sim' && rewrite === undefined) || target?.system?.holdsOutput === true;
  const lines: string[] = [];
  const record: Sink = (line) => {
    if (isHeld || rewrite !== undefined) lines.push(line);
    if (isHeld) return;
    sink?.(
      changed(line, (parsed) => {
        early.learn([parsed]);
        return early.apply(parsed);
      }),
    );
  };
  let hasSecrets = true;
  try {
    const result = await run(sink && record);
    final.learn(result.history.operations);
    const safe = final.apply(result);
    hasSecrets = safe.history !== result.history;
    return safe;
  } catch (error) {
    final.learn(lines.map((line) => JSON.parse(line) as OperationPart));
    throw maskedError(error, secrets);
  } finally {
    const safe = hasSecrets ? lines.map((line) => changed(line, final.apply)) : lines;
    if (isHeld) for (const line of safe) sink?.(line);
    else if (safe.some((line, index) => line !== lines[index])) rewrite?.(safe);
  }
}

function changed(line: string, change: (parsed: OperationPart) => OperationPart): string {
  if (/^\{"t":"(header|message)"/.test(line)) return line;
  const parsed = JSON.parse(line) as OperationPart;
  const result = change(parsed);
  return result === parsed ? line : JSON.stringify(result);
}

/** Changes the error and its causes in place, so that they keep their classes. */
function maskedError(error: unknown, { mask }: Secrets): unknown {
  const seen = new Set<unknown>();
  for (let cause = error; cause instanceof Error && !seen.has(cause); cause = cause.cause) {
    seen.add(cause);
    for (const field of ['stack', 'message', 'hint', 'reason']) {
      const text: unknown = Reflect.get(cause, field);
      if (typeof text === 'string') Reflect.set(cause, field, mask(text));
    }
  }
  return typeof error === 'string' ? mask(error) : error;
}
