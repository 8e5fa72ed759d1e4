/** Notices when a service exits during a test of points, and starts it again. */

import { crashesIn } from '#harness/core/measure/deaths';
import { seconds } from '#harness/core/model/define';
import type { Nanos, NodeEvent } from '#harness/core/model/types';
import { reviveApplication } from '../../changes/restart.ts';
import { linkOf, type OwnCall } from '../calls/traffic.ts';
import type { Executor } from './executor.ts';

/** A service may flush its logs or finish its requests before it exits. */
const exitDelay = seconds(5);

export class Exits {
  readonly #executor: Executor;
  #handled = 0;
  /** The kinds of connection that were broken, and then watched for an exit. */
  readonly #watched = new Set<string>();

  constructor(executor: Executor) {
    this.#executor = executor;
  }

  /** The exits that no kill caused. */
  all = (): readonly NodeEvent[] => crashesIn(this.#executor.controls.recorder.soFar());

  /** Keeps an exit within the try whose broken connection has caused it. Until one does, only the first of each kind is watched. */
  async awaitAfter(broken: OwnCall, since: Nanos): Promise<void> {
    // A pool may handle the errors of a single statement, and leave those of a transaction to the application.
    const kind = `${linkOf(broken)} ${broken.transaction?.isAtomic === true}`;
    const isRobust = this.#watched.has(kind) && this.all().length === 0;
    if (isRobust || this.#executor.isSimulated()) return;
    this.#watched.add(kind);
    await this.#executor.until(() => this.all().some(({ at }) => at >= since), exitDelay);
  }

  /** Starts the services again that have exited, so that one crash does not end the test. @throws Unobservable */
  async revive(): Promise<void> {
    const exits = this.all().slice(this.#handled);
    if (exits.length === 0) return;
    this.#handled += exits.length;
    this.#executor.progress(['wait', 'starting the application again after its exit']);
    await reviveApplication(this.#executor.controls, exits, this.#executor.application.suite !== undefined);
  }
}
