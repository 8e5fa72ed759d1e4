// The relations between anomalies and consistency models, as in Elle (jepsen-io/elle, consistency_model.clj, commit
// dda36d8). Each row cites its source. A row of `proscribed` lists only what a model forbids beyond the weaker models
// (and for Cerone's models only what Elle can express), so it must be combined with `weakerModels` and
// `impliedAnomalies`.

type Relation = Readonly<Record<string, readonly string[]>>;

/** `a: [b]` means that anomaly `a` implies anomaly `b`. */
export const impliedAnomalies: Relation = {
  // Adya 1999. Adding process or real-time edges preserves a cycle. Process order is contained in real-time order,
  // because a process runs one transaction at a time.
  G0: ['G1c', 'G0-process'],
  'G0-process': ['G1c-process', 'G0-realtime'],
  'G0-realtime': ['G1c-realtime'],
  G1a: ['G1'],
  G1b: ['G1'],
  G1c: ['G1', 'G1c-process'],
  'G1c-process': ['G1c-realtime', 'G1-process'],
  'G1c-realtime': ['G1-realtime'],
  G1: ['G1-process'],
  'G1-process': ['G1-realtime'],

  'G-single-item': ['G-single', 'G-single-item-process', 'G-nonadjacent-item'],
  'G-single-item-process': ['G-single-process', 'G-single-item-realtime', 'G-nonadjacent-item-process'],
  'G-single-item-realtime': ['G-single-realtime', 'G-nonadjacent-item-realtime'],
  // Adya: a cycle with one rw edge is also a cycle in the start-ordered graph (GSIb).
  'G-single': ['G-nonadjacent', 'GSIb', 'G-single-process'],
  'G-single-process': ['G-nonadjacent-process', 'G-single-realtime'],
  'G-single-realtime': ['G-nonadjacent-realtime'],

  'G-nonadjacent-item': ['G-nonadjacent', 'G2-item', 'G-nonadjacent-item-process'],
  'G-nonadjacent-item-process': ['G-nonadjacent-process', 'G2-item-process', 'G-nonadjacent-item-realtime'],
  'G-nonadjacent-item-realtime': ['G2-item-realtime', 'G-nonadjacent-realtime'],
  'G-nonadjacent': ['G2', 'G-nonadjacent-process'],
  'G-nonadjacent-process': ['G2-process', 'G-nonadjacent-realtime'],
  'G-nonadjacent-realtime': ['G2-realtime'],

  G2: ['G2-process'],
  'G2-item': ['G2', 'G2-item-process'],
  'G2-item-process': ['G2-process', 'G2-item-realtime'],
  'G2-item-realtime': ['G2-realtime'],
  'G2-process': ['G2-realtime'],

  GSIa: ['GSI'],
  GSIb: ['GSI'],

  // If two committed reads are incompatible, one of them observed an aborted state.
  'incompatible-order': ['G1a'],
  // Reading one's own later write is a cycle of one wr edge, which a graph without self-loops cannot represent.
  'future-read': ['G1c'],
  'dirty-update': ['G1a'],
  // A value that was never written was not committed either. Elle has no such type, and fails an assertion instead.
  'garbage-read': ['G1a'],
  // Bailis: a lost update is write skew on one record. Hermitage: write skew is G2.
  'lost-update': ['write-skew', 'G2-item'],
  'write-skew': ['G2'],

  // Not in Elle: found by the checks in derived/. A long fork is a -rw-> Wy -wr-> b -rw-> Wx -wr-> a. A causal reverse
  // is read -rw-> W1 -realtime-> W2 -wr-> read.
  'long-fork': ['G-nonadjacent-item'],
  'causal-reverse': ['G-single-item-realtime'],
};

/** `a: [b]` means that `a` is more severe than `b`, without implying it. Used only for sorting. */
export const worseAnomalies: Relation = {
  G0: ['G1c'],
  'G0-process': ['G1c-process'],
  'G0-realtime': ['G1c-realtime'],
  G1c: ['G-single', 'G2-item'],
  'G1c-process': ['G-single-process', 'G2-item-process'],
  'G1c-realtime': ['G-single-realtime', 'G2-item-realtime'],
  G2: ['G0-process'],
  'G2-process': ['G0-realtime'],
};

/**
 * Maps common names to the names in the literature. If a model has two common names, the first is printed. So we print
 * `strict-serializable`, while Elle prints `strong-serializable`.
 */
export const canonicalNames: Readonly<Record<string, string>> = {
  'consistent-view': 'PL-2+',
  'cursor-stability': 'PL-CS',
  'forward-consistent-view': 'PL-FCV',
  'monotonic-snapshot-read': 'PL-MSR',
  'monotonic-view': 'PL-2L',
  'read-committed': 'PL-2',
  'read-uncommitted': 'PL-1',
  'repeatable-read': 'PL-2.99',
  // `serializable` means conflict serializable.
  serializable: 'PL-3',
  'conflict-serializable': 'PL-3',
  'snapshot-isolation': 'PL-SI',
  causal: 'session-causal',
  'strict-serializable': 'PL-SS',
  'strong-serializable': 'PL-SS',
  'update-serializable': 'PL-3U',
  'strong-session-read-uncommitted': 'strong-session-PL-1',
  'strong-session-read-committed': 'strong-session-PL-2',
  'strong-read-uncommitted': 'strong-PL-1',
  'strong-read-committed': 'strong-PL-2',
};

/** `a: [b]` means that every history that satisfies `a` satisfies `b`. Uses common names. */
export const weakerModels: Relation = {
  // Transactional causal consistency as in Plume, AWDIT and dbcop (Biswas & Enea 2019), which includes session order.
  causal: ['causal-cerone', 'strong-session-read-committed'],
  'causal-cerone': ['read-atomic'], // Cerone
  'consistent-view': ['cursor-stability', 'monotonic-view'], // Adya
  'cursor-stability': ['read-committed'], // Adya, Bailis
  'forward-consistent-view': ['consistent-view'], // Adya
  'read-committed': ['read-uncommitted'], // Adya
  'update-serializable': ['forward-consistent-view'], // Adya
  'monotonic-atomic-view': ['read-committed'], // Bailis
  'monotonic-view': ['read-committed'], // Adya
  'monotonic-snapshot-read': ['read-committed'], // Adya
  'parallel-snapshot-isolation': ['causal-cerone', 'update-atomic'], // Cerone; Liu & Ölveczky
  prefix: ['causal-cerone'], // Cerone
  'read-atomic': ['monotonic-atomic-view'], // Cerone
  'repeatable-read': ['cursor-stability', 'monotonic-atomic-view'], // Adya; Bailis
  'update-atomic': ['read-atomic'], // Cerone
  serializable: ['repeatable-read', 'update-serializable', 'snapshot-isolation', 'view-serializable'], // Adya, Bailis, Cerone, Bernstein
  'session-serializable': ['1SR'], // Zuikeviciute & Pedone
  // Adya, Bailis, Cerone
  'snapshot-isolation': [
    'forward-consistent-view',
    'monotonic-atomic-view',
    'monotonic-snapshot-read',
    'parallel-snapshot-isolation',
    'prefix',
  ],
  // Adya, Bailis, Daudjee & Salem, Zuikeviciute & Pedone
  'strict-serializable': [
    'serializable',
    'linearizable',
    'snapshot-isolation',
    'strong-snapshot-isolation',
    'strong-session-serializable',
    'session-serializable',
  ],

  // Not in the literature: session and real-time variants, by analogy with those of Daudjee & Salem for SI.
  'strong-session-read-uncommitted': ['read-uncommitted'],
  'strong-session-read-committed': ['read-committed', 'strong-session-read-uncommitted'],
  'strong-read-uncommitted': ['strong-session-read-uncommitted'],
  'strong-read-committed': ['strong-session-read-committed', 'strong-read-uncommitted'],
  // Daudjee & Salem 2006, Cerone & Gotsman 2016
  'strong-session-serializable': ['serializable', 'strong-session-snapshot-isolation'],
  'strong-session-snapshot-isolation': ['snapshot-isolation', 'causal'],
  'strong-snapshot-isolation': ['strong-session-snapshot-isolation', 'strong-read-committed'],

  // Single-object models (Bailis). No transactional anomaly rules them out.
  linearizable: ['sequential'],
  sequential: ['writes-follow-reads', 'PRAM'],
  PRAM: ['monotonic-reads', 'monotonic-writes', 'read-your-writes'],
};

/** `model: [anomaly]` lists what the model forbids beyond the weaker models. */
export const proscribed: Relation = {
  'causal-cerone': ['internal', 'G1a'], // Cerone, incomplete
  'cursor-stability': ['G1', 'G-cursor', 'lost-update'], // Adya, Bailis
  'monotonic-view': ['G1', 'G-monotonic'], // Adya
  'monotonic-snapshot-read': ['G1', 'G-MSR'], // Adya
  'consistent-view': ['G1', 'G-single'], // Adya
  'forward-consistent-view': ['G1', 'G-SIb'], // Adya
  'parallel-snapshot-isolation': ['internal', 'G1a'], // Cerone, incomplete
  // Adya; Cerone. `predicate-read-miss`: a predicate read missed an object although all of its versions match.
  serializable: ['G1', 'G2', 'predicate-read-miss', 'PL-3-cycle-exists', 'internal'],
  'read-committed': ['G1', 'PL-2-cycle-exists'], // Adya
  // Adya. His version orders are total, which excludes duplicate elements and cyclic versions.
  'read-uncommitted': ['G0', 'duplicate-elements', 'cyclic-versions', 'PL-1-cycle-exists'],
  prefix: ['internal', 'G1a'], // Cerone, incomplete
  // Adya, Cerone, Daudjee & Salem. Forbids every cycle without two adjacent rw edges, not only G-single (Cerone &
  // Gotsman 2016).
  'snapshot-isolation': ['internal', 'G1', 'G-SI', 'G-nonadjacent', 'PL-SI-cycle-exists'],
  'read-atomic': ['internal', 'G1a', 'future-read'], // Cerone, incomplete
  'repeatable-read': ['G1', 'G2-item', 'PL-2.99-cycle-exists', 'lost-update'], // Adya, Bailis
  'update-atomic': ['lost-update'], // Cerone
  'strict-serializable': ['G1', 'G1c-realtime', 'G2-realtime', 'PL-SS-cycle-exists'], // Adya
  'strong-session-read-uncommitted': ['strong-session-PL-1-cycle-exists', 'G0-process'],
  'strong-session-read-committed': ['strong-session-PL-2-cycle-exists', 'G1c-process'],
  'strong-read-uncommitted': ['strong-PL-1-cycle-exists', 'G0-realtime'],
  'strong-read-committed': ['strong-PL-2-cycle-exists', 'G1c-realtime'],
  'strong-session-snapshot-isolation': [
    'internal',
    'G1-process',
    'G-nonadjacent-process',
    'strong-session-snapshot-isolation-cycle-exists',
  ],
  'strong-snapshot-isolation': [
    'internal',
    'G1-realtime',
    'G-nonadjacent-realtime',
    'strong-snapshot-isolation-cycle-exists',
  ],
  'strong-session-serializable': ['G1-process', 'G2-process', 'strong-session-serializable-cycle-exists'], // Daudjee & Salem
  'update-serializable': ['G1', 'G-update'], // Adya
};

/** Like `proscribed`, for the anomalies that Elle does not name and the checks in derived/ find. */
export const proscribedHere: Relation = {
  // A transfer reads and writes both accounts. So a view that includes all dependencies of its transfers, without lost
  // updates, has the correct total and no overdrawn account.
  'repeatable-read': ['wrong-total', 'negative-value'],
  // Bailis: once one effect of a transaction is observed, all are. Adya: the same for every transaction that one
  // depends on.
  'monotonic-atomic-view': ['non-monotonic-read'],
  'read-atomic': ['fractured-read'],
  'causal-cerone': ['causality-violation'],
  causal: ['non-monotonic-read-process', 'fractured-read-process', 'causality-violation-process'],

  // Reported by `decideRegister` if no order satisfies the level.
  prefix: ['prefix-cycle-exists'],
  'parallel-snapshot-isolation': ['parallel-snapshot-isolation-cycle-exists', 'wrong-total', 'negative-value'],
  'consistent-view': ['PL-2+-cycle-exists', 'wrong-total', 'negative-value'],
  'forward-consistent-view': ['PL-FCV-cycle-exists'],
  'monotonic-view': ['PL-2L-cycle-exists', 'non-monotonic-read'],
  'cursor-stability': ['PL-CS-cycle-exists'],
  'update-serializable': ['PL-3U-cycle-exists'],
};
