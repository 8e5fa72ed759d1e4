/** Situations in which a log may lose, change or reorder its records. */
import { hasErrorKind } from '#harness/core/measure/outcomes';
import { milliseconds } from '#harness/core/model/define';
import type { JsonObject } from '#harness/core/model/types';
import { withBackgroundHooks } from '#workloads/search/background';
import { needsPromise } from '../../parts/definition.ts';
import { hasExited, isOk } from '../../parts/history.ts';
import { survivesKill, survivesPowerLoss } from '../../parts/promises.ts';
import { countTornWrites, maxPowerCuts, proveTornWrites, tearingNemesis } from '../../parts/restarts.ts';
import { lossesOf } from '../rules/losses.ts';
import { entriesOf, isExpired } from '../rules/records.ts';
import { type Log, patience, scan, scenario } from './scenario.ts';

const concurrentAppends = scenario({
  name: 'concurrent-appends',
  about: 'Several producers append at once, while a consumer follows the end of the log.',
  async steps(log) {
    const count = log.vary(150, 200, 300);
    let isFull = false;
    const follow = async (): Promise<void> => {
      for (let next = Math.min(...log.offsets()); !isFull; await log.sleep(milliseconds(2))) {
        const last = entriesOf(await log.poll(next)).at(-1);
        if (last === undefined) await log.sleep(milliseconds(10));
        else next = last.offset + 1;
      }
    };
    const following = follow();
    await withBackgroundHooks(log, log.hooks, () => log.fill(count)).finally(() => {
      isFull = true;
    });
    await following;
    return `a consumer followed ${count} appends, and ${await log.readBack()}`;
  },
});

const allKilled = scenario({
  name: 'all-killed',
  about: 'All nodes are killed during appends, twice.',
  needs: [survivesKill],
  nemeses: ['kill'],
  async steps(log) {
    await withBackgroundHooks(log, log.hooks, async () => {
      for (const count of [log.vary(20, 35, 60), log.vary(5, 1, 12)]) {
        await log.fill(count);
        await log.interrupt('kill');
      }
    });
    return `after 2 kills, ${await log.readBack()}`;
  },
});

const powerLoss = scenario({
  name: 'power-loss',
  about: 'All nodes lose power right after an acknowledgement, three times.',
  needs: [survivesPowerLoss],
  nemeses: ['power'],
  async steps(log) {
    for (const count of [log.vary(20, 33, 50), 1, log.vary(12, 7, 25)]) {
      await log.fill(count);
      await log.restart('power');
    }
    return `after 3 power cuts, ${await log.readBack()}`;
  },
});

const tornWrite = scenario({
  name: 'torn-write',
  about: 'The power fails in the middle of a write. The log then takes more records, and restarts again.',
  needs: [survivesPowerLoss],
  nemeses: ['torn-write', 'power', 'kill'],
  async steps(log) {
    const nemesis = tearingNemesis(log);
    const leastCuts = nemesis === 'power' ? 8 : log.vary(1, 2, 3);
    const needsAnother = (cuts: number): boolean =>
      cuts < leastCuts || (cuts < maxPowerCuts && countTornWrites(log.soFar()) === 0);
    for (let cuts = 0; needsAnother(cuts); cuts++) {
      await log.fill(10);
      await log.interrupt(nemesis);
      if (log.promises.repairsTornWrites) continue;
      const hasRefused = await refuses(log);
      if (hasRefused) {
        return 'the log refused to go on after a power cut during appends (`repairsTornWrites`: not promised)';
      }
    }
    await log.fill(10);
    await log.restart('kill');
    const readBack = await log.readBack();
    const cuts = proveTornWrites(log);
    return `${cuts}; after another restart, ${readBack}`;
  },
});

const bitsFlipped = scenario({
  name: 'bits-flipped',
  about: 'Bits of the files are flipped while the log is down: one at a time, and more if that shows no effect.',
  needs: [needsPromise('detectsDamage')],
  nemeses: ['bit-flip'],
  steps: (log) => flipBits(log).then((proof) => proof ?? missedRecords(log)),
});

const fileTruncated = scenario({
  name: 'file-truncated',
  about: 'A file loses its end while the log is down.',
  needs: [needsPromise('detectsDamage')],
  nemeses: ['cut-short'],
  steps: (log) =>
    damage(
      log,
      'cut-short',
      [10, 150, 10, 150, 2 ** 12, 2 ** 20, 2 ** 30].map((bytes) => ({ bytes })),
    ).then((proof) => proof ?? missedRecords(log)),
});

export const corruption = [concurrentAppends, allKilled, powerLoss, tornWrite, bitsFlipped, fileTruncated];

/** The later rounds are for files that are mostly unused space. */
const leastRounds = 4;

export const flipBits = (log: Log): Promise<string | undefined> =>
  damage(
    log,
    'bit-flip',
    [1, 1, 1, 1, 16, 256, 4096].map((bits) => ({ bits })),
  );

const missedRecords = ({ giveUp }: Log): never =>
  giveUp('the damage hit no record: make preallocated files smaller for the test');

/** Resolves to what the damage did, or to undefined if it showed no effect. */
async function damage(log: Log, nemesis: string, rounds: readonly JsonObject[]): Promise<string | undefined> {
  await log.fill(log.vary(30, 37, 45));
  for (const [round, options] of rounds.entries()) {
    await log.restart(nemesis, { ...options, unbounded: 'yes' });
    const hasRefused = await refuses(log);
    const pages = await scan(log.offsets(), async (from) => {
      let page = await log.poll(from);
      for (let asked = 1; asked < log.clientNodes.length && !isOk(page); asked++) page = await log.poll(from);
      return page;
    });
    if (hasRefused) return 'the log refused to go on with a damaged file';
    const isWithheld = pages.some(
      (page) => entriesOf(page).length === 0 && !isExpired(page) && !hasErrorKind(page.completion, 'timeout'),
    );
    if (round + 1 >= leastRounds && (isWithheld || lossesOf(log.soFar(), log.promises).length > 0)) {
      return `files were damaged ${round + 1} times, and the log withheld some records`;
    }
    for (let added = 0; added < 8; added++) await log.append();
  }
  if (log.promises.lossPerBitFlip === 0)
    return `files were damaged ${rounds.length} times, and the log was read after each`;
  return undefined;
}

/** Waits until the log takes a record again, or shows that it will not. Timeouts show nothing, because the host may be busy. */
async function refuses({ append, soFar, sleep, now, giveUp, cluster }: Log): Promise<boolean> {
  const isDown = (node: string): boolean => hasExited(soFar(), node);
  for (const deadline = now() + patience; !cluster.nodes.every(isDown); await sleep(milliseconds(200))) {
    const { completion } = await append();
    if (completion.type === 'ok') return false;
    if (now() < deadline) continue;
    if (cluster.nodes.some(isDown) || !hasErrorKind(completion, 'timeout')) return true;
    return giveUp('the log neither answered nor exited after its restart');
  }
  return true;
}
