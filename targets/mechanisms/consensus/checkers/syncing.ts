/** Nothing is promised before it is on the disk, and the disk does no more than that takes (Raft paper, figure 2; thesis 10.2.2). */

import type { DiskCall, NodeStep } from '../../../../harness/core/model/rules.ts';
import { type Move, type Rule, type Surroundings, termAt } from './move.ts';

export const isSegment = (file: string): boolean => file.startsWith('log-');
const directory = '';

export interface Syncing {
  /** Of every step, also before the replica is ready. */
  follow(step: NodeStep): void;
  readonly rule: Rule;
  /** No sync is under way. */
  isIdle(): boolean;
}

export function syncing({ demand }: Surroundings): Syncing {
  let steps = 0;
  /** The first step that has changed a file, and that no sync covers; what each sync under way covers. */
  const unsynced = new Map<string, number>();
  const underway = new Map<DiskCall, number>();
  const segments = new Set<string>();
  let newest = '';
  let directoryChanges = 0;
  /** In which step the vote, and each entry, was written. What was found on the disk is written again in the first. */
  let votedIn = 1;
  const writtenIn: number[] = [];
  /** How much of the log the leader waits to have acknowledged, and whether a candidate waits for its vote. */
  const owed = { match: 0, vote: false };

  const change = (file: string): void => void unsynced.set(file, unsynced.get(file) ?? steps);
  const isSafe = (step = 1): boolean => step < Math.min(...unsynced.values(), ...underway.values());
  const isIdle = (): boolean => underway.size === 0;
  return { follow, rule, isIdle };

  function follow({ cause, disk }: NodeStep): void {
    steps++;
    if (cause.kind === 'sync') {
      demand(!cause.failed, 'a process does not go on after a sync has failed');
      // Of two syncs of the directory the later one may end first, and covers what the other does.
      for (const call of underway.keys()) {
        if (call === cause.call) break;
        if (call.file === cause.call.file) underway.set(call, Number.POSITIVE_INFINITY);
      }
      underway.delete(cause.call);
    }
    for (const call of disk) {
      const { operation, file } = call;
      if (operation === 'sync' || operation === 'sync-directory') sync(call);
      else if (operation === 'remove' || operation === 'rename') directoryChanges++;
      else if (isSegment(file)) write(file);
    }
  }

  function write(file: string): void {
    change(file);
    if (segments.has(file)) return;
    // The segment before is closed with a sync.
    if (newest !== '' && !unsynced.has(newest)) unsynced.set(newest, Number.POSITIVE_INFINITY);
    segments.add(file);
    newest = file;
    directoryChanges++;
    change(directory);
  }

  function sync(call: DiskCall): void {
    const { file } = call;
    if (file === directory) demand(directoryChanges-- > 0, 'the directory is synced only after a change');
    else if (isSegment(file)) demand(unsynced.has(file), 'a segment is synced only after a write');
    if (file !== directory)
      demand(![...underway.keys()].some((other) => other.file === file), 'writes during a sync share the next one');
    underway.set(call, unsynced.get(file) ?? Number.POSITIVE_INFINITY);
    unsynced.delete(file);
  }

  function rule(move: Move): void {
    const { before, state } = move;
    if (state === before) demand(isSafe(), 'what is found on the disk is synced before the replica takes part');
    if (move.disk.length > 0) written(move);
    if (state.durable > state.snapshot && (state.durable !== before.durable || move.disk.length > 0))
      demand(
        state.durable <= state.lastIndex && isSafe(writtenIn[state.durable]),
        'an entry counts as durable when its sync has ended',
      );
    promises(move);
    if (!isIdle()) return;
    demand(state.durable === state.lastIndex, 'the disk rests only when it has the whole log');
    demand(owed.match === 0 && !owed.vote, 'whoever waits for the disk is answered when it is done');
  }

  function written({ before, state, disk, cause }: Move): void {
    let records = 0;
    if (state.term !== before.term) records++;
    if (state.vote !== null && (state.vote !== before.vote || records > 0)) records++;
    if (records > 0) votedIn = steps;
    for (
      let index = state.lastIndex;
      index >= state.firstIndex && termAt(state, index) !== termAt(before, index);
      index--
    ) {
      writtenIn[index] = steps;
      records++;
    }
    const appends = disk.filter(({ operation, file }) => operation === 'append' && isSegment(file));
    if (cause.kind !== 'sync') demand(appends.length <= records, 'only what is new is written');
  }

  function promises({ heard, before, state, sent }: Move): void {
    if (state.term !== before.term) Object.assign(owed, { match: 0, vote: false });
    const isRefused = sent.some(({ body }) => ('ok' in body && !body.ok) || ('granted' in body && !body.granted));
    if (heard?.type === 'append' && !isRefused) owed.match = Math.max(owed.match, heard.entries.at(-1)?.index ?? 0);
    if (heard?.type === 'vote' && !isRefused) owed.vote = true;
    for (const { body } of sent) {
      if ('match' in body) {
        demand(body.match <= Math.max(state.durable, state.snapshot), 'only what is durable is acknowledged');
        if (body.match >= owed.match) owed.match = 0;
      } else if (body.type === 'vote' || (body.type === 'vote-reply' && body.granted)) {
        demand(isSafe(votedIn), 'a vote is on the disk before anybody hears of it');
        owed.vote = false;
      }
    }
  }
}
