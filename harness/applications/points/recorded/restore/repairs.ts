/**
 * Repairs what many replays break and no rewind restores: a token expires or ends with its process, a rate limiter
 * fills up, or a pool leaks its connections. An error that the schedule itself causes, such as HTTP 401 after a logout,
 * is left alone.
 */

import { hasErrorKind } from '#harness/core/measure/outcomes';
import { seconds } from '#harness/core/model/define';
import type { Operation } from '#harness/core/model/types';
import { itemAt } from '#harness/core/util/asserted';
import { answerOf, statusOf } from '#harness/service/actions/answers';
import { LeftOut, Stale } from '../../rewind/proof.ts';
import type { Recorded } from '../model.ts';
import { type RecordedRunner, recordedInstance } from '../runner.ts';
import { logInAgain, type RestoreMethod, restartAt, restore } from './methods.ts';
import { loginsFor } from './sessions.ts';

const unauthorized = 401;
const tooManyRequests = 429;
const noAnswer = 0;
/** The engine reports an exit later than a client notices it. */
const exitNotice = seconds(1);

export const lostSession = 'the recorded session would not survive the kill';

export class Repairs {
  /** Whether a token was seen to end with the application's process. */
  endsSessions = false;
  /** The steps whose token no longer works, and that no recorded request gives. */
  readonly lockedOut = new Set<string>();
  /** The routes at which the application stopped answering until it was restarted. */
  readonly hangs = new Set<string>();
  readonly #flows: RecordedRunner;
  /** The failures that no repair has fixed, by `symptomOf`. */
  readonly #givenUp = new Set<string>();

  constructor(flows: RecordedRunner) {
    this.#flows = flows;
  }

  /**
   * Runs `work`. If a request times out, or keeps getting HTTP 401 or 429, this logs in again or restarts the
   * application, and runs `work` again.
   *
   * @throws LeftOut if a session has ended with the application's process
   */
  async withRetry<Result>(method: RestoreMethod, work: () => Promise<Result>): Promise<Result> {
    const repaired = new Set<number>();
    for (let attempt = 1; ; attempt++) {
      const from = this.#flows.operations().length;
      const outcome = await this.#attempt(work, from, !repaired.has(noAnswer));
      const isCutShort = await this.#wasCutShort(from);
      if (isCutShort && attempt === 1) continue;

      let failed = this.#timeoutSince(from);
      if (failed === undefined) failed = await this.#deniedSince(from, method);
      if (failed !== undefined && !repaired.has(statusOf(failed.completion))) {
        repaired.add(statusOf(failed.completion));
        await this.#repair(failed, from);
        continue;
      }
      if (failed !== undefined) this.#givenUp.add(symptomOf(failed));
      if (outcome.status === 'rejected') throw outcome.reason;
      return outcome.value;
    }
  }

  /**
   * Runs `work` once. Of its errors, only `Stale` is returned instead of thrown.
   *
   * @param endsAtTimeout stops at the first timeout, because each further request to a hung application would wait too
   */
  async #attempt<Result>(
    work: () => Promise<Result>,
    from: number,
    endsAtTimeout: boolean,
  ): Promise<PromiseSettledResult<Result>> {
    const flows = this.#flows;
    const outer = flows.isHung;
    flows.isHung = () => endsAtTimeout && this.#timeoutSince(from) !== undefined;
    const [outcome] = await Promise.allSettled([work()]);
    flows.isHung = outer;
    if (outcome.status === 'rejected' && !(outcome.reason instanceof Stale)) throw outcome.reason;
    return outcome;
  }

  #timeoutSince(from: number): Operation | undefined {
    const { operations, restartedAt } = this.#flows;
    const recent = operations()
      .slice(from)
      .filter(({ calledAt }) => calledAt >= restartedAt);
    return recent.find((operation) => isTimeout(operation) && !this.#givenUp.has(symptomOf(operation)));
  }

  /** Whether the application exited during work without a fault. The next rewind starts it again. */
  async #wasCutShort(from: number): Promise<boolean> {
    const { executor, operations, exits } = this.#flows;
    const own = operations().slice(from);
    if (!own.some(({ completion }) => answerOf(completion) === 'unknown')) return false;
    const since = itemAt(own, 0).calledAt;
    if (executor.controls.recorder.soFar().faults.some((fault) => fault.from >= since)) return false;
    return executor.until(() => exits.all().some(({ at }) => at >= since - exitNotice), exitNotice);
  }

  /**
   * Takes the last request that unexpectedly got HTTP 401 or 429, and sends it alone in its recorded state. Returns the
   * new operation if it is denied again. One request is enough, because an expired token or a full limiter lasts.
   */
  async #deniedSince(from: number, method: RestoreMethod): Promise<Operation | undefined> {
    const flows = this.#flows;
    const denied = flows.operations().slice(from).findLast(this.#isNewlyDenied);
    if (denied === undefined || this.#givenUp.has(symptomOf(denied))) return undefined;
    // The other restore methods bring their own tokens.
    if (method.sessions !== 'recorded' && !isThrottled(denied)) return undefined;
    await restore(flows, flows.requestOf(denied.action), { ...method, restarts: false });
    const alone = await flows.perform(recordedInstance, denied.action);
    return this.#isNewlyDenied(alone) ? alone : undefined;
  }

  #isNewlyDenied = ({ action, completion }: Operation): boolean => {
    const status = statusOf(completion);
    return [unauthorized, tooManyRequests].includes(status) && status !== this.#flows.requestOf(action).exchange.status;
  };

  /**
   * Restarts the application after a timeout or HTTP 429, and logs in again after HTTP 401.
   *
   * @param from the index of the work's first operation
   */
  async #repair(failed: Operation, from: number): Promise<void> {
    const flows = this.#flows;
    const request = flows.requestOf(failed.action);
    if (isTimeout(failed)) this.hangs.add(request.route);
    if (isTimeout(failed) || isThrottled(failed)) return restartAt(flows, request);
    if (loginsFor(flows, request).length === 0) {
      this.lockedOut.add(request.step);
      this.#givenUp.add(symptomOf(failed));
      return;
    }
    const hasDied = flows.hasDiedSince(itemAt(flows.operations(), from).calledAt);
    this.endsSessions ||= hasDied || flows.unusedSinceRestart !== undefined;
    await this.#logIn(request);
    if (hasDied) throw new LeftOut(lostSession);
  }

  /** Logs in again. If the login itself is rate-limited, restarts the application and tries once more. */
  async #logIn(request: Recorded): Promise<void> {
    const logins = await logInAgain(this.#flows, request);
    if (!logins.some(isThrottled)) return;
    await restartAt(this.#flows, request);
    await logInAgain(this.#flows, request);
  }
}

const isThrottled = ({ completion }: Operation): boolean => statusOf(completion) === tooManyRequests;
const isTimeout = ({ completion }: Operation): boolean => hasErrorKind(completion, 'timeout');
const symptomOf = ({ action, completion }: Operation): string => `${action} ${statusOf(completion)}`;
