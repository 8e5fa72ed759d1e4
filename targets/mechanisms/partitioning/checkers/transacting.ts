/** What a router does next for one client's request: Percolator's two phases, and how a reader gets past a lock. */
import type { Json, JsonObject } from '../../../../harness/core/model/types.ts';
import { field, numberField } from '../../parts/fields.ts';
import { areAlike } from '../../parts/rules.ts';
import type { Request } from '../messages.ts';
import type { RowAction } from '../versions.ts';
import type { Context } from './step.ts';

/** A step of the router, as far as it is about this request. */
export interface Turn {
  /** A call to a shard, or without `request` one for a moment; without `value` it came to nothing. */
  readonly ended: { readonly request: Request | undefined; readonly value: Json | undefined } | undefined;
  readonly sent: readonly Request[];
  readonly moments: number;
  /** A shard is dead or its pool full: a request may have ended without being sent. */
  readonly mayRefuse: boolean;
  readonly answer: Json | undefined;
}

export type Judge = (turn: Turn) => void;

const [mostAttempts, mostWaits] = [6, 8];

export function judgeOf({ demand }: Context, asked: Json): Judge {
  const [first, second] = ['from', 'to'].map((name) => field(field(asked, 'input'), name));
  /** How often each key was found locked, in this attempt. */
  const locked = new Map<string, number>();
  const own = new Set<number>();
  let [attempts, isExcused, isCommitting] = [0, false, false];

  return ({ ended, sent, moments, mayRefuse, answer }) => {
    const action = ended?.request?.action === 'row' ? (ended.request.input as RowAction) : undefined;
    isExcused ||=
      mayRefuse ||
      (ended !== undefined && ended.value === undefined) ||
      (first !== null && field(ended?.value ?? null, 'tooOld') === true);
    const next = ended && nextAfter(ended.request?.key, action, ended.value ?? null);
    if (next !== undefined && !mayRefuse)
      demand(
        next.length === sent.length &&
          sent.every(({ key, input }) => {
            const is = { key, ...(input as RowAction) };
            return areAlike({ ...is, ...next[0] }, is);
          }),
        `a transaction takes its next step after a ${action?.do ?? 'moment'}`,
      );
    for (const { input } of sent) if (field(input, 'do') === 'lock') own.add(numberField(input, 'start', 0));
    if (moments > 0) begins(action?.do === 'lock');
    if (answer !== undefined) ends(answer);
  };

  function begins(isCommit: boolean): void {
    isCommitting = isCommit;
    locked.clear();
    if (!isCommit) demand(++attempts <= mostAttempts, 'a transaction is not begun anew for ever');
  }

  function ends(answer: Json): void {
    const keys = Object.keys(answer ?? {});
    demand(keys.length === 1, 'an answer is a value, an error, or that nobody knows');
    demand(
      keys[0] === 'value' || field(answer, 'error') === 'precondition' || isExcused || attempts === mostAttempts,
      'a request fails only for a reason',
    );
  }

  /** What has to be sent now; undefined where that depends on more than this answer. */
  function nextAfter(
    key: string | undefined,
    action: RowAction | undefined,
    value: Json,
  ): readonly JsonObject[] | undefined {
    const giveUp = { key: first ?? null, do: 'outcome', force: true };
    if (key === undefined && isCommitting)
      return [value === null ? giveUp : { key: first ?? null, do: 'settle', at: value }];
    if (key === undefined || action === undefined) return value === null ? [] : undefined;
    if (action.do === 'look' || !own.has(action.start)) return pastLock(key, action, value);
    const isDone = field(value, 'done') === true;
    if (action.do === 'outcome') return undefined;
    if (!isDone) return action.do === 'lock' ? [giveUp] : [];
    return key === first ? [{ key: second ?? null, do: action.do }] : [];
  }

  function pastLock(key: string, action: RowAction, value: Json): readonly JsonObject[] | undefined {
    const lock = field(value, 'locked');
    if (lock !== null) {
      const times = locked.get(key) ?? 0;
      locked.set(key, times + 1);
      return [{ key: field(lock, 'primary'), do: 'outcome', start: field(lock, 'start'), force: times >= mostWaits }];
    }
    if (action.do !== 'outcome' || action.force || value === null) return undefined;
    if (field(value, 'open') === true) return [];
    const at = field(value, 'settledAt');
    return [at === null ? { do: 'outcome', force: true } : { do: 'settle', at }];
  }
}
