/**
 * Changes of members at one replica, its peers played by the test: when one may begin, whose voice counts meanwhile, and
 * what is left of it after a restart, a snapshot, or a leader that knows nothing of it.
 */
import { describe, expect, test } from 'vitest';
import type { NodeId, VariantSettings } from '../../../harness/core/model/types.ts';
import type { Append, Entry } from './messages.ts';
import { acknowledge, append, entry, replica, write } from './replica.fixture.ts';

const configure = (index: number, term: number, members: readonly NodeId[]): Entry => ({
  index,
  term,
  command: { op: 'members', members },
});

/** Of n1 to n3 it leads, with its first entry committed; n4 and n5 are spares. */
function leader(variant: VariantSettings = {}) {
  const one = replica({ variant: { members: 3, ...variant } });
  const term = one.win();
  one.sync();
  one.hear(...acknowledge('n2', term, 1));
  expect(one.state().commit).toBe(1);
  one.said('append');
  return { ...one, term };
}

describe('a leader', () => {
  test('lets a node join when it has caught up, and counts its voice from then on', () => {
    const { ask, said, hear, sync, state, term } = leader();
    const joining = ask({ op: 'join', node: 'n4' });
    const { round } = said('append').find(({ to }) => to === 'n4') as Append;
    hear('n4', { type: 'append-reply', term, round, ok: false, prev: 1, hint: 1, hintTerm: 0 });
    expect(said('append')).toMatchObject([{ to: 'n4', prev: 0, entries: [{ index: 1 }] }]);
    expect(state().members).toEqual(['n1', 'n2', 'n3']);
    hear(...acknowledge('n4', term, 1, round));
    expect(state()).toMatchObject({ members: ['n1', 'n2', 'n3', 'n4'], membersSettled: false, lastIndex: 2 });
    sync();
    hear(...acknowledge('n2', term, 2, round));
    // Two of four are no majority, whoever they were before.
    expect(state().commit).toBe(1);
    hear(...acknowledge('n4', term, 2, round));
    expect(state()).toMatchObject({ commit: 2, membersSettled: true });
    expect(joining.answer).toEqual({ ok: true, value: ['n1', 'n2', 'n3', 'n4'] });
  });

  test('goes on without a node that never catches up', () => {
    const { ask, hear, wait, state, term } = leader();
    const joining = ask({ op: 'join', node: 'n4' });
    const commanded = ask(write(1));
    for (let passed = 0; passed < 3200; passed += 100) {
      for (const from of ['n2', 'n3']) hear(...acknowledge(from, term, 2));
      wait(100);
    }
    expect(commanded.answer).toMatchObject({ ok: true });
    expect(joining.answer).toMatchObject({ ok: false, error: 'no-change', because: 'n4 does not get the log' });
    expect(state()).toMatchObject({ role: 'leader', members: ['n1', 'n2', 'n3'] });
  });

  test('begins no change before an entry of its own term is committed; without the prevention it does', () => {
    for (const [variant, members] of [
      [{}, ['n1', 'n2', 'n3']],
      [{ changeAfterOwnCommit: false }, ['n1', 'n2']],
    ] as const) {
      const { ask, win, state } = replica({ variant: { members: 3, ...variant } });
      win();
      const leaving = ask({ op: 'leave', node: 'n3' });
      expect(state().members).toEqual(members);
      expect(leaving.answer).toEqual(
        members.length === 2
          ? undefined
          : { ok: false, error: 'no-change', because: 'no entry of this term is committed yet' },
      );
    }
  });

  test('begins no change while another is under way; without the prevention it does', () => {
    for (const [variant, members] of [
      [{}, ['n1', 'n2', 'n3', 'n4']],
      [{ oneChangeAtATime: false }, ['n1', 'n2', 'n3']],
    ] as const) {
      const { ask, hear, win, sync, state } = replica({ variant });
      const term = win();
      sync();
      for (const from of ['n2', 'n3']) hear(...acknowledge(from, term, 1));
      ask({ op: 'leave', node: 'n5' });
      const second = ask({ op: 'leave', node: 'n4' });
      expect(state().members).toEqual(members);
      if (members.length === 3) continue;
      expect(second.answer).toEqual({ ok: false, error: 'no-change', because: 'another change is under way' });
      sync();
      for (const from of ['n2', 'n3']) hear(...acknowledge(from, term, 2));
      ask({ op: 'leave', node: 'n4' });
      expect(state().members).toEqual(['n1', 'n2', 'n3']);
    }
  });

  test('sends who leaves the log until that is committed, and then nothing more', () => {
    const { ask, said, hear, sync, wait, term } = leader();
    hear(...acknowledge('n3', term, 1));
    ask({ op: 'leave', node: 'n3' });
    expect(said('append').map(({ to, entries }) => [to, entries.length])).toEqual([
      ['n2', 1],
      ['n3', 1],
    ]);
    sync();
    // It counts for nothing any more: two of two have to agree.
    hear(...acknowledge('n3', term, 2));
    expect(said('append').some(({ commit }) => commit === 2)).toBe(false);
    hear(...acknowledge('n2', term, 2));
    expect(said('append').filter(({ to, commit }) => to === 'n3' && commit === 2)).toHaveLength(1);
    wait(60);
    expect(said('append').map(({ to }) => to)).toEqual(['n2']);
  });

  test('that leaves does not count itself, goes when that is committed, and stands no more', () => {
    const { ask, said, hear, sync, wait, state, term } = leader();
    const leaving = ask({ op: 'leave', node: 'n1' });
    sync();
    hear(...acknowledge('n2', term, 2));
    expect(state()).toMatchObject({ role: 'leader', commit: 1 });
    hear(...acknowledge('n3', term, 2));
    expect(state()).toMatchObject({ role: 'follower', commit: 2, members: ['n2', 'n3'] });
    expect(leaving.answer).toEqual({ ok: true, value: ['n2', 'n3'] });
    said('append');
    wait(3000);
    expect(said('pre-vote')).toEqual([]);
  });

  test('believes nothing that a member said in a former life: its disk was emptied since', () => {
    const { ask, said, hear, sync, state, term } = leader();
    ask(write(1));
    ask({ op: 'leave', node: 'n3' });
    sync();
    hear(...acknowledge('n2', term, 3));
    expect(state().members).toEqual(['n1', 'n2']);
    said('append');
    ask({ op: 'join', node: 'n3' });
    const { round } = said('append').find(({ to }) => to === 'n3') as Append;
    // Sent before it left, and late.
    hear(...acknowledge('n3', term, 3, round - 1));
    hear('n3', { type: 'install-reply', term, match: 3, round: round - 1 });
    expect(state().members).toEqual(['n1', 'n2']);
    hear(...acknowledge('n3', term, 3, round));
    expect(state().members).toEqual(['n1', 'n2', 'n3']);
  });

  test('says of what is so already that it is, and refuses what cannot be', () => {
    const { ask } = leader();
    expect(ask({ op: 'join', node: 'n2' }).answer).toEqual({ ok: true, value: ['n1', 'n2', 'n3'] });
    expect(ask({ op: 'leave', node: 'n5' }).answer).toEqual({ ok: true, value: ['n1', 'n2', 'n3'] });
    expect(ask({ op: 'join', node: 'n9' }).answer).toMatchObject({ ok: false, because: 'there is no node n9' });
    expect(replica().ask({ op: 'join', node: 'n2' }).answer).toMatchObject({ ok: false, error: 'not-leader' });
  });
});

describe('a follower', () => {
  const four = ['n1', 'n2', 'n3', 'n4'];

  test('obeys the last configuration of its log, and again the one before when that is overwritten', () => {
    const { hear, state, sync } = replica();
    hear('n2', append(1, 0, 0, [entry(1, 1), configure(2, 1, four)]));
    expect(state()).toMatchObject({ members: four, membersSettled: false });
    hear('n3', append(2, 1, 1, [entry(2, 2)]));
    sync();
    expect(state()).toMatchObject({ members: [...four, 'n5'], membersSettled: true });
  });

  test('finds its members again after a restart, in the log and in the snapshot', () => {
    for (const snapshotThreshold of [200, 2]) {
      const variant = { snapshotThreshold, snapshotTrailing: 0 };
      const before = replica({ variant });
      before.hear('n2', append(1, 0, 0, [configure(1, 1, four), entry(2, 1)]));
      before.sync();
      before.hear('n2', append(1, 2, 1, [], { commit: 2 }));
      before.sync();
      expect(before.state().snapshot).toBe(snapshotThreshold === 2 ? 2 : 0);
      expect(replica({ variant, files: before.files }).state().members).toEqual(four);
    }
  });

  test('takes the members over with a snapshot', () => {
    const { hear, state, sync } = replica();
    const data = { values: [], sessions: [], digest: 0 } as const;
    hear('n3', {
      type: 'install',
      term: 4,
      round: 1,
      image: { index: 9, term: 3, data, members: { index: 7, members: four } },
    });
    sync();
    expect(state()).toMatchObject({ members: four, membersSettled: true });
  });

  test('that has left stands no more once it knows that this is committed; before that it asks, without a vote of its own', () => {
    for (const commit of [1, 0]) {
      const { hear, said, sync, wait, state } = replica();
      hear('n2', append(1, 0, 0, [configure(1, 1, ['n2', 'n3', 'n4'])], { commit }));
      sync();
      wait(700);
      expect(said('pre-vote').map(({ to }) => to)).toEqual(commit === 1 ? [] : ['n2', 'n3', 'n4']);
      if (commit === 1) continue;
      hear('n2', { type: 'pre-vote-reply', term: 2, granted: true });
      hear('n5', { type: 'pre-vote-reply', term: 2, granted: true });
      expect(state().role).toBe('follower');
      hear('n3', { type: 'pre-vote-reply', term: 2, granted: true });
      expect(state().role).toBe('candidate');
    }
  });
});

describe('where there are spares', () => {
  test('an empty log begins a cluster only with all of its first members: it may be that of an emptied machine', () => {
    const { hear, state, wait } = replica({ variant: { members: 3 } });
    wait(700);
    hear('n2', { type: 'pre-vote-reply', term: 1, granted: true });
    hear('n4', { type: 'pre-vote-reply', term: 1, granted: true });
    expect(state().role).toBe('follower');
    hear('n3', { type: 'pre-vote-reply', term: 1, granted: true });
    expect(state().role).toBe('candidate');
  });

  test('a log with an entry needs no more than a majority', () => {
    const { hear, state, wait, sync } = replica({ variant: { members: 3 } });
    hear('n2', append(1, 0, 0, [entry(1, 1)]));
    sync();
    wait(700);
    hear('n2', { type: 'pre-vote-reply', term: 2, granted: true });
    expect(state().role).toBe('candidate');
  });
});
