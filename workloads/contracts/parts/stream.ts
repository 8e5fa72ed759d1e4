/** Calls an operation that stays open, and hands over events until it is closed or breaks. */
import type { OpenInvocation } from '#harness/core/model/steps';
import type { Completion, Invocation } from '#harness/core/model/types';
import { errorOf } from './history.ts';

interface Stream {
  emit(events: unknown): void;
  readonly signal: AbortSignal;
}

/**
 * What arrived before an error counts. A stream without events fails, so that it is no sign of a working service.
 *
 * @param open calls the user's function
 * @param complete checks the shape of the events
 */
export async function performStream(
  { until }: Invocation & Partial<OpenInvocation>,
  open: (stream: Stream) => Promise<Completion>,
  complete: (events: unknown[]) => Completion,
): Promise<Completion> {
  const batches: unknown[] = [];
  const closing = new AbortController();
  const running = open({ emit: (events) => void batches.push(events), signal: closing.signal });
  const end = await Promise.race([running, until?.then(() => undefined)]).finally(() => closing.abort());
  const events = batches.flat();
  if (events.length > 0) return complete(events);
  if (end === undefined) return { type: 'fail', error: 'no event arrived' };
  return { type: 'fail', error: end.type === 'ok' ? 'it returned before any event' : errorOf(end) };
}
