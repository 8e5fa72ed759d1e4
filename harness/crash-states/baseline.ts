/** Runs the store without the tracer and without any fault, to find the size of its values and the failures that need no crash. */

import type { Disk } from '../core/disks/disk.ts';
import { counted } from '../core/measure/format.ts';
import type { History, Nanos } from '../core/model/types.ts';
import type { Anomaly } from '../core/model/verdict.ts';
import { isKnown } from '../core/test/known.ts';
import { firstStart, type Move, Player, scriptOf } from './script.ts';
import { type Failure, fullTimeout, Session, type StoreRun, shortTimeout } from './session.ts';

/** The ID of a finding that needs no crash. */
const noFault = 'no-fault';
const smallSize = 160;
/** No contract promises large values, so a store gets the first of these sizes that it does not refuse. */
const largeSizes = [40_000, 6000];
const skippedMoves: readonly Move[] = ['first-start', 'start', 'stop', 'wait'];

type Outcome = { readonly kind: 'passed' } | { readonly kind: 'refused' | 'failed'; readonly failure: Failure };
type Trial = (player: Player) => Promise<Outcome>;

export class Baseline {
  readonly findings: { readonly anomaly: Anomaly; readonly history: History }[] = [];
  readonly notes: string[] = [];
  readonly #run: StoreRun;
  readonly #initial: Disk;

  /** @param initial the data folder before the first start */
  constructor(run: StoreRun, initial: Disk) {
    this.#run = run;
    this.#initial = initial;
  }

  /** Sets the run's `maxSize`, and ends at the first new finding. Rejects with the reason if the client does not work. */
  async measure(): Promise<void> {
    const run = this.#run;
    run.maxSize = smallSize;
    const small = await this.#try(writeSmall);
    if (small.kind === 'refused') throw new Error(`it fails without any fault. ${small.failure.anomaly.because}`);
    if (small.kind === 'failed') return;
    for (const size of largeSizes) {
      const large = await this.#try((player) => writeAndRead(player, size));
      if (large.kind === 'passed') {
        run.maxSize = size;
        break;
      }
      if (this.hasNewFinding()) return;
      const reason = large.failure.problem ?? large.failure.anomaly.name;
      this.notes.push(`Note: the store did not take a value of ${counted(size, 'byte')}: ${reason}`);
    }
    if (this.notes.length > 0) this.notes.push(`Only values of up to about ${counted(run.maxSize, 'byte')} were tried`);
    // If a request is refused here, the recording waits longer for it.
    await this.#try(playScript);
  }

  hasNewFinding = (): boolean => this.findings.some(({ anomaly }) => !isKnown(anomaly, this.#run.known));

  /**
   * Runs a trial, and repeats it to confirm a failure. After a known wrong answer, it starts over and ignores that
   * anomaly from then on.
   */
  async #try(trial: Trial): Promise<Outcome> {
    const run = this.#run;
    const first = await trial(await this.#start(2 * shortTimeout(run)));
    if (first.kind !== 'failed') return first;
    if (first.failure.kind === 'exited') run.observations.addAnomaly(first.failure.anomaly);
    const player = await this.#start(fullTimeout(run));
    const second = await trial(player);
    if (second.kind !== 'failed') return second;

    const { kind, anomaly } = second.failure;
    this.findings.push({ anomaly: { ...anomaly, id: noFault }, history: player.session.soFar() });
    if (this.hasNewFinding() || kind !== 'wrong') return second;
    run.ignored.add(anomaly.name);
    return this.#try(trial);
  }

  async #start(timeout: Nanos): Promise<Player> {
    const player = await startAfresh(
      this.#run,
      () => this.#run.node.lay(this.#initial),
      'it starts, but its `setup` or a first read fails',
    );
    player.session.timeout = timeout;
    return player;
  }
}

/**
 * Resets the data folder, and plays the moves before the first change. Rejects with the reason if they fail.
 *
 * @param otherwise that reason, unless the store still has data
 */
export async function startAfresh(run: StoreRun, reset: () => Promise<void>, otherwise: string): Promise<Player> {
  for (let isRepeat = false; ; isRepeat = true) {
    await reset();
    const player = new Player(new Session(run, fullTimeout(run)));
    const failure = await player.play(firstStart);
    if (failure === undefined || failure.mayBeKnown) return player;
    if (failure.kind !== 'wrong') throw new Error(`${otherwise}. ${failure.anomaly.because}`);
    if (isRepeat)
      throw new DataElsewhere(`it does not start afresh when its data folder is reset. ${failure.anomaly.because}`);
  }
}

/** The store keeps its data outside the data folder, so its answers may be right although they break a rule. */
export class DataElsewhere extends Error {}

/** Writes and reads small values to show that the client works. Any failure but a wrong answer counts as refused. */
async function writeSmall(player: Player): Promise<Outcome> {
  player.session.timeout = fullTimeout(player.session.run);
  const outcome = await writeAndRead(player, smallSize);
  return outcome.kind === 'passed' ? outcome : refusedUnlessWrong(outcome.failure);
}

/** Writes values of about `size` bytes and reads them back. A store may refuse the write, but not the read after it. */
async function writeAndRead({ session }: Player, size: number): Promise<Outcome> {
  const { store, controls } = session.run;
  let number = size;
  const client = session.clientWith(controls.random.split('sizes'), () => ++number);
  for (const write of [store.add, store.addMany ?? store.add]) {
    const ofWrite = await session.attempt(() => write(client));
    if (ofWrite !== undefined) return refusedUnlessWrong(ofWrite);
    const ofRead = await session.attempt(() => store.readAll(client));
    if (ofRead !== undefined) return { kind: 'failed', failure: ofRead };
  }
  return { kind: 'passed' };
}

/** Plays the requests and hooks of the recording, and reads everything. */
async function playScript(player: Player): Promise<Outcome> {
  const moves = scriptOf(player.session.run.store).filter((move) => !skippedMoves.includes(move));
  const failure = await player.play([...moves, 'read-all']);
  if (failure === undefined) return { kind: 'passed' };
  return { kind: failure.kind === 'timed-out' ? 'refused' : 'failed', failure };
}

const refusedUnlessWrong = (failure: Failure): Outcome => ({
  kind: failure.kind === 'wrong' ? 'failed' : 'refused',
  failure,
});
