/** Faults that kill, stop or pause simulated processes. */
import type { Cluster } from '../../core/faults/cluster.ts';
import type { Corruption, FaultTable } from '../../core/faults/faults.ts';
import type { Evidence, NodeId } from '../../core/model/types.ts';
import type { PowerLoss } from './disk/disk.ts';
import type { Host as NodeHost } from './host.ts';
import type { Injector } from './injector.ts';

type ProcessFault = 'kill' | 'stop' | 'wipe' | 'power' | 'pause' | 'disk-rot';

/** The machine of a mechanism's node or of a program. */
type Host = Pick<
  NodeHost,
  | 'id'
  | 'disk'
  | 'incarnation'
  | 'up'
  | 'paused'
  | 'heldDown'
  | 'holdDown'
  | 'releaseDown'
  | 'restart'
  | 'pause'
  | 'resume'
>;

/**
 * @param filesOf the files that a corruption may hit. Default: those whose name on the disk matches.
 * @param onCorrupted is called while the node is still down
 */
export function processFaults<H extends Host>(
  { hostsOf, activate, activateEach }: Injector<H>,
  filesOf?: (host: H, corruption: Corruption) => readonly string[],
  onCorrupted?: (host: H) => void,
): Required<Pick<FaultTable, ProcessFault>> & Pick<Cluster, 'restart'> {
  /** Takes the process down, then runs `after`, which may change the machine and returns details for the evidence. */
  const down = (
    host: Host,
    how: Parameters<Host['holdDown']>[0],
    after: (loss: PowerLoss | undefined) => string,
    tears = true,
  ): Evidence => {
    const before = status(host);
    const loss = host.holdDown(how, tears);
    const details = after(loss);
    const evidence = { took: !host.up(), how: `${before} → ${status(host)}${details === '' ? '' : `; ${details}`}` };
    return { ...evidence, ...(loss && leftoversOf(host.id, loss)) };
  };
  const noDetails = (): string => '';

  return {
    kill: ({ nodes }) => activateEach('kill', nodes, (host) => down(host, 'killed', noDetails), release),
    stop: ({ nodes }) => activateEach('stop', nodes, (host) => down(host, 'stopped', noDetails), release),
    wipe: ({ nodes }) =>
      activateEach(
        'wipe',
        nodes,
        (host) => down(host, 'killed', () => `${host.disk.wipe()} files deleted, ${host.disk.list().length} left`),
        release,
      ),
    async restart(ids) {
      const { evidence } = await activate(
        `restart ${ids.join(' ')}`,
        () => {
          const started = hostsOf(ids).filter((host) => host.restart());
          return {
            took: true,
            how: started.map((host) => `${host.id}: restarted after a crash, ${statusAfterStart(host)}`).join(' | '),
          };
        },
        () => ({ took: true, how: '' }),
      );
      return evidence.how === '' ? undefined : evidence;
    },
    power: ({ nodes, tears }) =>
      activateEach('power-cut', nodes, (host) => down(host, 'power-cut', describeLoss, tears), release),
    async 'disk-rot'({ nodes, corruption }) {
      const damaged = new Set<Host>();
      return activateEach(
        `corruption ${JSON.stringify(corruption)}`,
        nodes,
        (host) => {
          const { disk } = host;
          const files = filesOf?.(host, corruption);
          if (!(files ?? disk.list()).some((file) => disk.lengthOf(file) > 0)) {
            return { took: false, how: 'no data on disk to corrupt', nothingToDo: true };
          }
          damaged.add(host);
          const evidence = down(host, 'killed', () => `${disk.corrupt(corruption, files)}`);
          onCorrupted?.(host);
          return evidence;
        },
        (host) => (damaged.has(host) ? release(host) : { took: true, how: 'nothing to heal' }),
      );
    },
    pause: ({ nodes }) =>
      activateEach(
        'pause',
        nodes,
        (host) => {
          host.pause();
          const how = host.up() ? status(host) : `${status(host)}; the next process will start paused`;
          return { took: host.paused(), how };
        },
        (host) => {
          host.resume();
          return { took: true, how: host.paused() ? 'still paused by another fault' : status(host) };
        },
      ),
  };
}

const status = (host: Host): string =>
  host.up() ? `process ${host.incarnation()} ${host.paused() ? 'paused' : 'running'}` : 'no process';

export function release(host: Host): Evidence {
  host.releaseDown();
  return {
    took: true,
    how: host.heldDown() ? 'still down because of another fault' : statusAfterStart(host),
  };
}

/** A crash during startup is not a failed heal. It is recorded in the history and checked there. */
const statusAfterStart = (host: Host): string => (host.up() ? status(host) : 'crashed during startup');

function leftoversOf(node: NodeId, { survived, torn, vanished }: PowerLoss): Pick<Evidence, 'torn' | 'partlyLostAt'> {
  if (torn > 0) return { torn: true, partlyLostAt: [node] };
  return survived > 0 && vanished > 0 ? { partlyLostAt: [node] } : {};
}

const describeLoss = (loss: PowerLoss | undefined): string =>
  loss === undefined
    ? ''
    : `${loss.sectors} unsynced sectors (${loss.survived} kept, ${loss.torn} torn, ${loss.vanished} lost), ` +
      `${loss.undone} directory changes rolled back`;
