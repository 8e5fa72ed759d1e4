/** Classifies completions: what counts as a success, what kind an error is, and which operations count at all. */

import type { Completion, ErrorKind, History, Nanos, Operation } from '../model/types.ts';

/** The parts of a completion that are classified here. Reports that keep only the type can use these functions too. */
export interface CompletionSummary extends Pick<Completion, 'type'> {
  readonly error?: string;
  readonly kind?: ErrorKind;
}

/**
 * Recognizes error kinds by their text, for clients that set no `kind` and for histories recorded without it.
 * Changing a pattern changes the verdicts of stored histories.
 */
const errorTexts: Readonly<Record<ErrorKind, RegExp | undefined>> = {
  timeout: /time[d\s-]*out|no answer/i,
  unreachable:
    /ECONNREFUSED|ECONNRESET|EHOSTUNREACH|ENETUNREACH|ENOTFOUND|EAI_AGAIN|EPIPE|fetch failed|socket hang up|connection (was )?(refused|closed|reset)/i,
  precondition: /^precondition$/,
  unsupported: /^not-supported/,
  'bad-request':
    /^(not-supported|malformed-request)|(^|http|status|code|error)\W{0,3}4\d\d\b|not found|bad request|unauthori[sz]ed|forbidden/i,
  other: undefined,
};

export const errorKinds = Object.keys(errorTexts) as readonly ErrorKind[];

/** Whether the operation ended with an error of this kind. The completion's own `kind` takes precedence over its text. */
export function hasErrorKind({ type, kind, error = '' }: CompletionSummary, wanted: ErrorKind): boolean {
  if (type === 'ok') return false;
  if (kind !== undefined && Object.hasOwn(errorTexts, kind)) return kind === wanted;
  return errorTexts[wanted]?.test(error) === true;
}

type Completed = { readonly completion: CompletionSummary };

export const failedPrecondition = ({ completion }: Completed): boolean =>
  completion.type === 'fail' && hasErrorKind(completion, 'precondition');

export const isUnsupported = ({ completion }: Completed): boolean =>
  completion.type === 'fail' && hasErrorKind(completion, 'unsupported');

export const isOk = ({ completion }: Completed): boolean => completion.type === 'ok';

/** Whether the system handled the request. A compare-and-set that correctly found another value is a success. */
export const succeeded = (operation: Completed): boolean =>
  operation.completion.type === 'ok' || failedPrecondition(operation);

/** A rejected request, such as an order for a sold-out item, shows that the node is at work. */
export const isAnswered = (operation: Completed): boolean =>
  succeeded(operation) || hasErrorKind(operation.completion, 'bad-request');

/** When the last success returned (-1 if there was none), and how long a wait may still be just one slow response. */
export function responsivenessOf(operations: readonly Operation[]): {
  readonly lastSuccessAt: Nanos;
  readonly longestNormalWait: Nanos;
} {
  let lastSuccessAt = -1;
  let slowest = 0;
  for (const operation of operations) {
    const { calledAt, returnedAt } = operation;
    if (returnedAt === undefined || !succeeded(operation)) continue;
    lastSuccessAt = Math.max(lastSuccessAt, returnedAt);
    slowest = Math.max(slowest, returnedAt - calledAt);
  }
  return { lastSuccessAt, longestNormalWait: Math.max(1_000_000_000, 4 * slowest) };
}

/**
 * The operations that count toward a success rate. Two kinds say more about the harness than about the system:
 *
 * - Operations that the end of the run cut off. One that had already waited unusually long does count.
 * - Repeats of a final read, which poll for recovery. Only the last attempt counts.
 */
export function countedOperations({ operations, endedAt }: Pick<History, 'operations' | 'endedAt'>): Operation[] {
  const { longestNormalWait } = responsivenessOf(operations);
  const decided = operations.filter(
    ({ calledAt, returnedAt }) => returnedAt !== undefined || endedAt - calledAt >= longestNormalWait,
  );
  const lastAttempts = new Map<string, Operation>();
  for (const operation of decided) {
    const { phase, node, action, key, input } = operation;
    if (phase === 'final') lastAttempts.set(JSON.stringify([node, action, key, input]), operation);
  }
  const kept = new Set(lastAttempts.values());
  return decided.filter((operation) => operation.phase !== 'final' || kept.has(operation));
}
