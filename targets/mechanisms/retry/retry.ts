/**
 * Retries that do no harm (M8, P8): a caller tries again within a deadline, waits longer each time and at random ("Exponential
 * Backoff and Jitter", AWS Architecture Blog 2015), and spends a budget that only calls earn (Google SRE book, chapter 21). The
 * deadline goes along, so that the dependency does not work for a caller who has given up; and so does a key, by which the dependency
 * knows what it has done already.
 */
import type { Environment, Node, NodeFactory } from '../../../harness/core/model/node.ts';
import { readSettings, type SettingsOf } from '../../../harness/core/model/settings.ts';
import type { Json, Nanos, NodeId, VariantSettings } from '../../../harness/core/model/types.ts';
import { adjustable } from '../parts/adjustable.ts';
import { createCalls } from '../parts/calls.ts';
import { field, numberField } from '../parts/fields.ts';
import { createBreakers } from './breakers.ts';
import { createService } from './service.ts';

/** The last five are the preventions. */
export const reference = {
  /** For a call as a whole, and for each attempt of it. */
  deadlineMs: 1000,
  attemptTimeoutMs: 150,
  maxAttempts: 6,
  /** Before attempt n: anything up to backoffMs × 2^n, and never more than the cap. */
  backoffMs: 20,
  backoffCapMs: 400,
  /** Each call earns so much of a retry; so many can be saved. */
  budgetShare: 0.1,
  budgetBurst: 10,
  /** The dependency has so many workers, and each takes so long. */
  workers: 1,
  serviceMs: 5,
  /** Attempts go through a circuit breaker: what the document recommends when the storm is there. */
  hasBreaker: false,

  /** So many layers retry, each what the one below has given up. */
  layers: 1,
  backsOff: true,
  hasBudget: true,
  propagatesDeadline: true,
  /** The dependency does nothing twice for attempts that have the same key. */
  honoursKeys: true,
} as const satisfies VariantSettings;

export type Settings = SettingsOf<typeof reference>;

export const retryNode: NodeFactory = (environment, variant) => {
  const { settings, control } = adjustable((given) => readSettings(reference, given), variant);
  if (environment.roles[environment.self] === 'dependency') return createService(environment, settings);
  return { ...createCaller(environment, settings), control };
};

/** What a client asked for, with all attempts that are made for it. */
interface Call {
  readonly to: NodeId;
  readonly key: string;
  readonly deadline: Nanos;
  attempts: number;
}

/** Told the dependency's answer, or nothing where there is none, or an error. */
type Done = (answer: Json | undefined) => void;
type Try = (call: Call, done: Done) => void;

function createCaller(environment: Environment, settings: Settings): Node {
  const { self, clock, timers, metrics, random, note } = environment;
  const calls = createCalls<Json>(environment);
  const breakers = createBreakers(environment);
  let budget: number = settings.budgetBurst;
  // Begins anywhere: after a restart no key may come again.
  let keys = random.int(0, 2 ** 40);

  const attempt: Try = (call, done) => {
    const now = clock.monotonic();
    const left = Math.min(settings.attemptTimeoutMs * 1e6, call.deadline - now);
    const record = settings.hasBreaker ? breakers.admit(call.to) : () => {};
    if (left <= 0 || record === undefined) {
      done(undefined);
      return;
    }
    call.attempts++;
    metrics.add('retry_attempts_total');
    if (call.attempts > 1)
      note('retry', { key: call.key, attempts: call.attempts, left: call.deadline - now, patience: left });
    const leftMs = settings.propagatesDeadline ? left / 1e6 : null;
    const request = (id: number): Json => ({ type: 'call', id, key: call.key, leftMs });
    calls.ask(call.to, request, left, (answer) => {
      const isOk = field(answer ?? null, 'outcome') === 'ok';
      record(isOk);
      done(isOk ? answer : undefined);
    });
  };

  /** The same again and again, as long as attempts, budget and deadline allow. */
  const persistently =
    (once: Try): Try =>
    (call, done) => {
      let tries = 0;
      const next = (): void => {
        tries++;
        once(call, (answer) => (answer === undefined ? again() : done(answer)));
      };
      const again = (): void => {
        const left = call.deadline - clock.monotonic();
        const isOver = tries >= settings.maxAttempts || left <= 0;
        if (isOver || (settings.hasBudget && budget < 1)) {
          done(undefined);
          return;
        }
        budget--;
        const most = Math.min(settings.backoffCapMs, settings.backoffMs * 2 ** tries);
        const pause = settings.backsOff ? Math.round(random.unit() * most * 1e6) : 0;
        note('pause', { key: call.key, tries, left });
        timers.set(`again ${call.key}`, Math.min(pause, left), next);
      };
      next();
    };
  let carry = attempt;
  for (let layer = 0; layer < settings.layers; layer++) carry = persistently(carry);

  return {
    start() {},
    onMessage(from, body) {
      calls.hear(from, numberField(body, 'id', 0), body);
    },
    onRequest(body, reply) {
      metrics.add('retry_calls_total');
      budget = Math.min(settings.budgetBurst, budget + settings.budgetShare);
      const deadline = clock.monotonic() + settings.deadlineMs * 1e6;
      const call = { to: String(field(body, 'to')), key: `${self} ${keys++}`, deadline, attempts: 0 };
      carry(call, (answer) => {
        const { attempts } = call;
        if (answer !== undefined) reply({ outcome: 'ok', attempts, effects: field(answer, 'effects') });
        else reply({ outcome: attempts === 0 ? 'rejected' : 'timeout', attempts });
      });
    },
    inspect: () => ({ role: 'caller', pending: calls.open(), budget }),
  };
}
