import { describe, expect, it } from 'vitest';
import type { Json, JsonObject, NodeId } from '../../../harness/core/model/types.ts';
import { consensusInvariants } from './invariants.ts';

interface Told {
  readonly role?: string;
  readonly term: number;
  /** The terms of the entries from 1 on. */
  readonly log: readonly number[];
  readonly commit?: number;
  readonly applied?: number;
  readonly digest?: number;
  /** Entries that a snapshot covers. */
  readonly compacted?: number;
}

function shown({ role = 'follower', term, log, applied = 0, commit = applied, digest = 0, compacted = 0 }: Told): Json {
  const terms: [number, number][] = [];
  log.forEach((its, place) => {
    if (place >= compacted && terms.at(-1)?.[1] !== its) terms.push([place + 1, its]);
  });
  const commitTerm = commit > compacted ? (log[commit - 1] ?? null) : null;
  return { role, term, commit, commitTerm, applied, digest, firstIndex: compacted + 1, lastIndex: log.length, terms };
}

const violations = (steps: readonly (readonly [NodeId, Told])[]): string[] => {
  const invariants = consensusInvariants();
  return steps.flatMap(([node, told]) => invariants.see(node, shown(told))?.name ?? []);
};

describe('stable storage', () => {
  const restarted = (before: Json, after: Json): string | undefined => {
    const invariants = consensusInvariants();
    expect(invariants.see('n1', before)).toBeUndefined();
    return invariants.see('n1', after)?.name;
  };
  const node = (term: number, entries: number, told: JsonObject = {}): Json => ({
    ...(shown({ term, log: Array.from({ length: entries }, () => 1) }) as JsonObject),
    ...told,
  });

  it('convicts who has forgotten the term of a vote that others have, and nobody whose vote was not sent', () => {
    expect(restarted(node(4, 2, { votedIn: 4 }), node(3, 2))).toBe('forgotten-vote');
    expect(restarted(node(4, 2, { votedIn: 3 }), node(3, 2))).toBeUndefined();
  });

  it('convicts who takes a vote back, or gives it to another, in the term in which others have it', () => {
    const voted = node(4, 2, { votedIn: 4, vote: 'n2' });
    expect(restarted(voted, node(4, 2, { vote: null }))).toBe('forgotten-vote');
    expect(restarted(voted, node(4, 2, { vote: 'n3' }))).toBe('forgotten-vote');
    expect(restarted(voted, node(4, 2, { vote: 'n2' }))).toBeUndefined();
    expect(restarted(voted, node(5, 2, { vote: null }))).toBeUndefined();
  });

  it('convicts who lacks an entry that it has acknowledged, and neither a new leader’s log nor an emptied machine', () => {
    expect(restarted(node(4, 9, { acknowledged: 8 }), node(4, 7))).toBe('forgotten-entry');
    expect(restarted(node(4, 9, { acknowledged: 8 }), node(4, 8))).toBeUndefined();
    expect(restarted(node(4, 9, { acknowledged: 8 }), node(4, 6, { acknowledged: 6 }))).toBe('forgotten-entry');
    expect(restarted(node(4, 9, { acknowledged: 8 }), node(5, 6, { acknowledged: 5 }))).toBeUndefined();
    expect(restarted(node(4, 9, { acknowledged: 8 }), shown({ term: 5, log: [1, 5] }))).toBeUndefined();
    expect(restarted(node(4, 9, { acknowledged: 8 }), node(5, 2))).toBe('forgotten-entry');
    expect(restarted(node(4, 9, { acknowledged: 8, votedIn: 4 }), node(0, 0))).toBeUndefined();
  });
});

describe('election safety', () => {
  it('convicts two leaders of one term, acquits one that leads on, or two of different terms', () => {
    const leads = (term: number): Told => ({ role: 'leader', term, log: [] });
    expect(
      violations([
        ['n1', leads(1)],
        ['n2', leads(1)],
      ]),
    ).toEqual(['election-safety']);
    expect(
      violations([
        ['n1', leads(1)],
        ['n1', leads(1)],
        ['n2', leads(2)],
        ['n1', leads(1)],
      ]),
    ).toEqual([]);
    expect(
      violations([
        ['n1', leads(1)],
        ['n2', { term: 1, log: [] }],
      ]),
    ).toEqual([]);
  });
});

describe('leader completeness', () => {
  const committed: readonly [NodeId, Told] = ['n1', { role: 'leader', term: 1, log: [1, 1], commit: 2 }];

  it('convicts a leader without an entry that was committed before, or with another in its place', () => {
    expect(violations([committed, ['n2', { role: 'leader', term: 2, log: [1] }]])).toEqual(['leader-completeness']);
    expect(violations([committed, ['n2', { role: 'leader', term: 3, log: [1, 2, 2] }]])).toEqual([
      'leader-completeness',
    ]);
  });

  it('acquits one that has it, one that has it in a snapshot, and one of an earlier term', () => {
    expect(violations([committed, ['n2', { role: 'leader', term: 2, log: [1, 1, 2] }]])).toEqual([]);
    expect(violations([committed, ['n2', { role: 'leader', term: 2, log: [1, 1, 1], compacted: 3 }]])).toEqual([]);
    expect(violations([committed, ['n2', { role: 'leader', term: 0, log: [] }]])).toEqual([]);
  });
});

describe('state machine safety', () => {
  it('convicts other entries applied, acquits the same and a different number of them', () => {
    const applied = (count: number, digest: number): Told => ({ term: 1, log: [1, 1, 1], applied: count, digest });
    expect(
      violations([
        ['n1', applied(2, 77)],
        ['n2', applied(2, 78)],
      ]),
    ).toEqual(['state-machine-safety']);
    expect(
      violations([
        ['n1', applied(2, 77)],
        ['n2', applied(2, 77)],
        ['n3', applied(3, 78)],
      ]),
    ).toEqual([]);
  });
});

describe('log matching', () => {
  it('convicts two terms committed at one index, acquits the same term', () => {
    const commits = (log: readonly number[]): Told => ({ term: 3, log, commit: 2 });
    expect(
      violations([
        ['n1', commits([1, 1])],
        ['n2', commits([1, 2])],
      ]),
    ).toEqual(['log-matching']);
    expect(
      violations([
        ['n1', commits([1, 1])],
        ['n2', commits([1, 1, 3])],
      ]),
    ).toEqual([]);
  });
});

it('says nothing of a replica that is still starting', () => {
  expect(consensusInvariants().see('n1', { role: 'starting' })).toBeUndefined();
});

it('convicts who takes back what it knew to be committed, or applies more, but no process that has just started', () => {
  const log = [1, 1, 1, 1];
  const at = (commit: number, applied = commit) => shown({ term: 1, log, commit, applied, digest: applied });
  const told = (...states: readonly Json[]) => {
    const invariants = consensusInvariants();
    return states.flatMap((state) => invariants.see('n1', state)?.name ?? []);
  };
  expect(told(at(3), at(2))).toEqual(['commit-taken-back']);
  expect(told(at(3), { role: 'starting' }, at(2))).toEqual([]);
  expect(told(at(2, 3))).toEqual(['applied-too-early']);
});

it('convicts a leader that changes the members before it has committed an entry of its term', () => {
  const leads = (commit: number, compacted = 0): Json => ({
    ...(shown({ role: 'leader', term: 2, log: [1, 1, 2, 2], commit, applied: commit, compacted }) as JsonObject),
    membersIndex: 4,
  });
  const told = (state: Json) => consensusInvariants().see('n1', state)?.name;
  expect(told(leads(2))).toBe('changed-too-early');
  expect(told(leads(3))).toBeUndefined();
  expect(told(leads(3, 3))).toBeUndefined();
});
