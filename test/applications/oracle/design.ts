/** Draws a small shop and its test from a seed. Half of the shops have one defect, in the service or in the test. */
import { createRandom, type Random } from '#harness/core/util/random';

const onCharges = ['atMostOnce', 'exactlyOnce'] as const;
const onLosses = ['exactlyOnce', 'allCharged'] as const;
const onStock = ['withinBounds', 'notOversold'] as const;
const invariants = [...onCharges, ...onStock, 'allCharged', 'conserved', 'drains'] as const;
export type InvariantName = (typeof invariants)[number];

/** Each defect, with the invariants that it concerns. */
const defects = {
  'charges-twice': onCharges,
  'charges-twice-then-502': onCharges,
  'charges-repeats': onCharges,
  'redelivers-late': onCharges,
  'redelivers-after-restart': onCharges,
  'charges-declined': ['exactlyOnce'],
  'loses-charges': onLosses,
  'expires-charges': onLosses,
  'slow-worker': [...onLosses, 'drains'],
  'stuck-job': ['drains'],
  'growing-backlog': ['drains'],
  'loses-a-cent': ['conserved'],
  oversells: onStock,
  'oversells-under-load': onStock,
  'not-a-number': [...onStock, 'conserved'],
  'unreadable-under-load': [...onStock, 'conserved'],
  'stops-working': invariants,
  'stops-after-restart': invariants,
  'steady-errors': invariants,
  crashes: invariants,
  'wrong-price': invariants,
  'test-action-throws': invariants,
  'test-action-path': invariants,
  'test-action-name': ['allCharged'],
  'test-read-throws': [...onCharges, ...onStock, 'conserved'],
  'test-read-path': invariants,
  'test-read-field': ['notOversold'],
  'test-check-throws': ['notOversold'],
} as const satisfies Record<string, readonly InvariantName[]>;
export type Defect = keyof typeof defects;
const defectNames = Object.keys(defects) as Defect[];

/** Any this many consecutive seeds have each defect once, and as many shops without one. */
export const seedsPerRound = 2 * defectNames.length;

export interface Design {
  readonly defect: Defect | undefined;
  /** The defect affects the order with this number, and then every `period`th. */
  readonly onset: number;
  readonly period: number;
  readonly invariants: readonly InvariantName[];
  readonly fault: 'none' | 'kill' | 'pause' | 'partition' | 'links';
  readonly withinMs: number;
  /** What identifies a charge: the client's key, or an ID that the shop assigns. */
  readonly ids: 'key' | 'serial' | 'text' | 'int64';
  /** Whether a second charge for an order has the ID of the first. */
  readonly reusesId: boolean;
  readonly amounts: 'integer' | 'decimal' | 'integer-text' | 'decimal-text' | 'bigint';
  readonly backlog: 'number' | 'text' | 'list' | 'object' | 'nested';
  /** The requests of the action `order`. A receipt may be refused although the order stands. */
  readonly steps: 'order' | 'cart, order' | 'order, receipt';
  readonly idempotent: boolean;
  /** Whether there is a second action, which always works. */
  readonly browses: boolean;
  /** Whether an order brings in money, or only moves it. */
  readonly deposits: boolean;
  readonly stock: number;
  readonly oldCharges: number;
  /** Renewals are charges that belong to no request. */
  readonly background: 'none' | 'transfers' | 'renewals';
  readonly replyMs: number;
  readonly workerMs: number;
  /** For this long after a restart, orders take effect but get a 503. */
  readonly warmUpMs: number;
  readonly acceptStatus: number;
  /** Every fourth order is declined with this status. */
  readonly declineStatus: number | undefined;
  /** The status of an action that has stopped working. 0 is no response. */
  readonly brokenStatus: number;
  /** The body of every refusal and error. It must not affect the verdict. */
  readonly message: string;
}

export function designOf(seed: number): Design {
  const random = createRandom(seed).split('design');
  const defect = seed % 2 === 0 ? undefined : defectNames[(seed >> 1) % defectNames.length];
  const first = random.pick<InvariantName>(defect === undefined ? invariants : defects[defect]);
  const usual: Design = {
    defect,
    onset: random.int(2, random.pick([7, 7, 40])),
    period: random.pick([2, 5, 1000]),
    invariants: [...new Set([first, random.chance(0.3) ? random.pick(invariants) : first])],
    fault: random.pick(['none', 'none', 'none', 'none', 'kill', 'kill', 'kill', 'pause', 'partition', 'links']),
    withinMs: random.pick([6000, 10_000, 20_000]),
    ids: random.pick(['key', 'key', 'serial', 'text', 'int64']),
    reusesId: random.chance(0.5),
    amounts: random.pick(['integer', 'decimal', 'integer-text', 'decimal-text', 'bigint']),
    backlog: random.pick(['number', 'text', 'list', 'object', 'nested']),
    steps: random.chance(0.05) ? 'order, receipt' : random.pick(['order', 'order', 'cart, order']),
    idempotent: random.chance(0.4),
    browses: random.chance(0.3),
    deposits: random.chance(0.3),
    stock: random.pick([20, 5000, 5000]),
    oldCharges: random.pick([0, 0, 1, 12]),
    background: random.chance(0.05) ? 'renewals' : random.pick(['none', 'transfers']),
    replyMs: random.pick([0, 5, 40, 200]),
    workerMs: random.pick([0, 0, 300, 3000]),
    warmUpMs: random.pick([0, 400]),
    acceptStatus: random.pick([200, 201, 202]),
    declineStatus: random.chance(0.5) ? random.pick([400, 402, 403, 404, 409, 422, 429]) : undefined,
    brokenStatus: random.pick([0, 401, 500, 500, 503]),
    message: random.pick(['sorry', 'statement not found', 'invalid state', 'timed out', 'conflict', 'unavailable']),
  };
  return { ...usual, ...conditionsFor(defect, random) };
}

/** What a defect needs in order to occur, or to be hard to see. */
function conditionsFor(defect: Defect | undefined, random: Random): Partial<Design> {
  const conditions: Partial<Record<Defect, Partial<Design>>> = {
    'charges-repeats': { idempotent: true },
    'charges-declined': { declineStatus: 402 },
    'redelivers-after-restart': { fault: 'kill' },
    'stops-after-restart': { fault: 'kill' },
    'steady-errors': { fault: 'none', period: random.int(2, 4) },
    'loses-charges': { background: random.pick(['none', 'renewals']) },
    // As text, 10 is less than 9.
    oversells: { stock: 9 },
  };
  return (defect && conditions[defect]) ?? {};
}
