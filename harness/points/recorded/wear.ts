/**
 * Replays wear out what no rewind restores: a token expires or ends with its process, and a rate limiter fills up. HTTP 401 or 429 is
 * such wear if the request also gets it alone, in its recorded state. Otherwise the schedule has caused it, as a logout does.
 */

import type { Operation } from '../../core/model/types.ts';
import { statusOf } from '../../service/actions/answers.ts';
import { LeftOut, Stale } from '../rewind/proof.ts';
import type { Recorded } from './model.ts';
import { type RecordedRunner, recordedInstance } from './runner.ts';
import { loginsFor } from './sessions.ts';
import { goBack, logInAgain, restartAt, type Way } from './ways.ts';

const unauthorized = 401;
const tooManyRequests = 429;
/** A restart for the limiter may end the session, which then takes a login. */
const maxRepairs = 2;

export const lostSession = 'the recorded session would not survive the kill';

export class Wear {
  /** Whether a token was seen to end with the application's process. */
  endsSessions = false;
  /** The steps whose token no longer works, and that no recorded request gives. */
  readonly lockedOut = new Set<string>();
  readonly #flows: RecordedRunner;
  /** The steps for which no repair has helped. */
  readonly #givenUp = new Set<string>();

  constructor(flows: RecordedRunner) {
    this.#flows = flows;
  }

  /** If `work` meets wear, this logs in again or restarts the application, and repeats the work. @throws LeftOut */
  async without<Result>(way: Way, work: () => Promise<Result>): Promise<Result> {
    for (let repairs = 0; ; repairs++) {
      const from = this.#flows.operations().length;
      const [outcome] = await Promise.allSettled([work()]);
      if (outcome.status === 'rejected' && !(outcome.reason instanceof Stale)) throw outcome.reason;

      const worn = await this.#wornSince(from, way);
      if (worn !== undefined && repairs < maxRepairs) {
        await this.#repair(worn, from);
        continue;
      }
      if (worn !== undefined) this.#givenUp.add(worn.action);
      if (outcome.status === 'rejected') throw outcome.reason;
      return outcome.value;
    }
  }

  /** Wear lasts, so only the last denied request is tried alone. */
  async #wornSince(from: number, way: Way): Promise<Operation | undefined> {
    const flows = this.#flows;
    const denied = flows.operations().slice(from).findLast(this.#isNewlyDenied);
    if (denied === undefined || this.#givenUp.has(denied.action)) return undefined;
    await goBack(flows, flows.requestOf(denied.action), { ...way, restarts: false });
    const alone = await flows.perform(recordedInstance, denied.action);
    return this.#isNewlyDenied(alone) ? alone : undefined;
  }

  #isNewlyDenied = ({ action, completion }: Operation): boolean => {
    const status = statusOf(completion);
    return [unauthorized, tooManyRequests].includes(status) && status !== this.#flows.requestOf(action).exchange.status;
  };

  /** @param from the index of the work's first operation */
  async #repair(worn: Operation, from: number): Promise<void> {
    const flows = this.#flows;
    const request = flows.requestOf(worn.action);
    if (isThrottled(worn)) return restartAt(flows, request);
    if (loginsFor(flows, request).length === 0) {
      this.lockedOut.add(request.step);
      this.#givenUp.add(request.step);
      return;
    }
    const hasDied = flows.hasDiedSince((flows.operations()[from] as Operation).calledAt);
    this.endsSessions ||= hasDied || flows.unusedSinceRestart !== undefined;
    await this.#logIn(request);
    if (hasDied) throw new LeftOut(lostSession);
  }

  /** The login may have a limiter of its own. */
  async #logIn(request: Recorded): Promise<void> {
    const logins = await logInAgain(this.#flows, request);
    if (!logins.some(isThrottled)) return;
    await restartAt(this.#flows, request);
    await logInAgain(this.#flows, request);
  }
}

const isThrottled = ({ completion }: Operation): boolean => statusOf(completion) === tooManyRequests;
