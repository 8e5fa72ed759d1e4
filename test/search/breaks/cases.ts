/** For each promise, operation and hook: the smallest service that has it, and that `server/` can break. */

export type Subject = 'consensus' | 'keyValue' | 'log' | 'replication' | 'workload';

export const moments = ['always', 'restart', 'upgrade'] as const;
export type Moment = (typeof moments)[number];

type Promises = Readonly<Record<string, string | number | boolean>>;

/** What a service has, besides the operations that its contract requires. */
export interface Features {
  readonly nodes?: number;
  readonly promises?: Promises;
  /** Optional operations and hooks. */
  readonly functions?: readonly string[];
}

interface Table {
  readonly base: Features;
  readonly promises: Readonly<Record<string, Features>>;
  readonly operations: Readonly<Record<string, Features>>;
  readonly hooks: Readonly<Record<string, Features>>;
  /** Why each of the others has no case. */
  readonly without: Readonly<Record<string, string>>;
}

const describesService = 'it describes the service, and promises nothing';

const promised = (promises: Promises, ...functions: string[]): Features => ({ promises, functions });
const each = (...names: string[]): Record<string, Features> =>
  Object.fromEntries(names.map((name) => [name, { functions: [name] }]));
const required = (...names: string[]): Record<string, Features> => Object.fromEntries(names.map((name) => [name, {}]));

const electionTimeout = '800ms';
const ofDisks = {
  survives: promised({ survives: 'power-loss' }),
  repairsTornWrites: promised({ survives: 'power-loss', repairsTornWrites: true }),
};
const replicated = (features: Features, promises: Promises = {}): Features => ({
  ...features,
  nodes: 3,
  promises: { electionTimeout, ...promises, ...features.promises },
});
const ofMinority = (promises?: Promises): Record<string, Features> => ({
  toleratesDamagedMinority: replicated(promised({ toleratesDamagedMinority: true }), promises),
  toleratesWipedMinority: replicated(promised({ toleratesWipedMinority: true }), promises),
});
const members = { functions: ['leave', 'join'] };
const learners = { functions: ['leave', 'addLearner', 'join'] };
const failsOver = { failsOver: true };
const sharded = { nodes: 4, functions: ['writeElsewhere'] };
const rejoins = { failoverWithin: '3s', rejoins: true };

export const tables: Readonly<Record<Subject, Table>> = {
  consensus: {
    base: replicated(promised({ survives: 'kill' })),
    promises: {
      ...ofDisks,
      ...ofMinority(),
      failoverWithin: promised({ failoverWithin: '3s' }),
      stepDownWithin: promised({ stepDownWithin: '1s' }),
      stableLeader: promised({ stableLeader: true }),
      toleratedDelay: promised({ toleratedDelay: '60ms' }),
      toleratesClockJumps: promised({ toleratesClockJumps: true }),
      deduplicates: promised({ deduplicates: true }),
    },
    operations: {
      ...required('read', 'write'),
      ...each('cas', 'delete', 'watch'),
      append: { functions: ['append', 'list'] },
      list: { functions: ['append', 'list'] },
    },
    hooks: { ...each('transfer', 'snapshot', 'maintain'), leave: members, join: members, addLearner: learners },
    without: { electionTimeout: describesService },
  },
  keyValue: {
    base: promised({ survives: 'kill' }),
    promises: {
      ...ofDisks,
      lag: promised({ lag: '500ms' }, 'find'),
      atomicBatches: promised({ atomicBatches: true }, 'writeMany'),
      searchableDuringRebuild: promised({ lag: 'none', searchableDuringRebuild: true }, 'find', 'rebuild'),
    },
    operations: {
      ...required('read', 'write'),
      ...each('delete', 'writeMany', 'deleteMany', 'clear', 'rollBack', 'watch'),
      find: promised({ lag: 'none' }, 'find'),
      range: promised({ lag: 'none' }, 'find', 'range'),
    },
    hooks: each('rebuild', 'compact', 'maintain'),
    without: {},
  },
  log: {
    base: promised({ survives: 'kill' }),
    promises: {
      ...ofDisks,
      ...ofMinority(failsOver),
      failsOver: replicated(promised(failsOver)),
      durableReads: promised({ durableReads: true }),
      deduplicates: promised({ deduplicates: 'across-restarts' }),
      detectsDamage: promised({ detectsDamage: true }),
      lossPerBitFlip: promised({ detectsDamage: true, lossPerBitFlip: 1 }),
      keepsOffsets: promised({ detectsDamage: true, keepsOffsets: true }),
      retains: promised({ retains: 200 }),
      reportsExpiry: promised({ reportsExpiry: true }, 'trim'),
    },
    operations: required('append', 'poll'),
    hooks: { ...each('trim', 'maintain'), leave: replicated(members, failsOver), join: replicated(members, failsOver) },
    without: { electionTimeout: describesService },
  },
  replication: {
    base: { nodes: 3, promises: { catchUpWithin: '2s', maxLoss: 'none', ...rejoins }, functions: ['readCopy'] },
    promises: {
      ...required('catchUpWithin', 'maxLoss', 'failoverWithin', 'rejoins'),
      maxStaleness: promised({ maxStaleness: '5s', catchUpWithin: '10s' }),
      repairsTornWrites: promised({ repairsTornWrites: true }),
      fenced: promised({ fenced: true, maxLoss: 'unbounded' }),
      toleratesRestart: promised({ toleratesRestart: true }),
      survives: ofDisks.survives,
      maxWritePause: promised({ maxWritePause: '1s' }),
      othersServeWithin: { ...sharded, promises: { othersServeWithin: '200ms' } },
    },
    operations: { ...required('read', 'write', 'readCopy', 'isPrimary'), ...each('delete'), writeElsewhere: sharded },
    hooks: { ...each('promote', 'switchover', 'maintain'), rejoin: promised({ rejoins: false }, 'rejoin') },
    without: { members: describesService, electionTimeout: describesService },
  },
  workload: {
    base: promised({ survives: 'kill' }),
    promises: { ...ofDisks, ...ofMinority(), toleratesClockJumps: promised({ toleratesClockJumps: true }) },
    operations: { ...required('read', 'write'), ...each('cas') },
    hooks: {
      ...each('compact'),
      transfer: replicated({ functions: ['transfer'] }),
      leave: replicated(members),
      join: replicated(members),
      addLearner: replicated(learners),
    },
    without: { electionTimeout: describesService },
  },
};

export const combine = (...all: readonly Features[]): Required<Features> => ({
  nodes: Math.max(...all.map(({ nodes = 1 }) => nodes)),
  promises: Object.assign({}, ...all.map(({ promises }) => promises)),
  functions: [...new Set(all.flatMap(({ functions = [] }) => functions))],
});

/** One search: a service, and what its server breaks. */
export interface Case extends Required<Features> {
  readonly subject: Subject;
  /** Absent for a correct server. */
  readonly breaks?: string;
  readonly when?: Moment;
  /** The operation or hook fails each time, instead of doing something wrong. */
  readonly neverWorks?: boolean;
}

/** The flaws about other shards are in the gateway, which `replication` does not upgrade. */
const momentsOf = ({ nodes }: Features): readonly Moment[] =>
  nodes === sharded.nodes ? ['always', 'restart'] : moments;

/** Each is broken at each moment. Each operation and hook also never works, from one of the moments on. */
export function brokenCases(): Case[] {
  return (Object.keys(tables) as Subject[]).flatMap((subject) => {
    const { base, promises, operations, hooks } = tables[subject];
    const caseOf = (breaks: string, features: Features, when: Moment): Case => ({
      subject,
      breaks,
      when,
      ...combine(base, features),
    });
    const functions = Object.entries({ ...operations, ...hooks });
    // A wrong `isPrimary` only keeps the search from its faults, and nothing reads what `writeElsewhere` has stored.
    const wrong = [...Object.entries(promises), ...functions].filter(
      ([name]) => !['isPrimary', 'writeElsewhere'].includes(name),
    );
    return [
      ...wrong.flatMap(([name, features]) => momentsOf(features).map((when) => caseOf(name, features, when))),
      ...functions.map(([name, features], position) => ({
        ...caseOf(name, features, momentsOf(features).at(position % moments.length) ?? 'always'),
        neverWorks: true,
      })),
    ];
  });
}

/** Correct servers, which together have everything that the cases have. */
export const correctCases: readonly Case[] = [
  correct('consensus'),
  correct('keyValue', ['watch', 'compact']),
  correct('keyValue', ['find', 'range', 'lag', 'searchableDuringRebuild', 'rebuild']),
  correct('log', ['retains', 'detectsDamage', 'lossPerBitFlip', 'keepsOffsets']),
  correct('log', ['failsOver', 'leave', 'join', ...Object.keys({ ...ofMinority(), ...ofDisks })]),
  // Its replicas answer however far behind they are.
  correct('replication', ['maxStaleness', 'rejoin']),
  correct('workload'),
];

function correct(subject: Subject, except: readonly string[] = []): Case {
  const { base, promises, operations, hooks } = tables[subject];
  const included = Object.entries({ ...operations, ...hooks, ...promises }).filter(([name]) => !except.includes(name));
  return { subject, ...combine(base, ...included.map(([, features]) => features)) };
}

export function titleOf({ subject, breaks, when, neverWorks, nodes, functions }: Case): string {
  if (breaks === undefined) return `${subject} on ${nodes}, with ${functions.join(', ')}`;
  return `${subject}: ${breaks} ${neverWorks ? 'never works' : 'is broken'} (${when})`;
}
