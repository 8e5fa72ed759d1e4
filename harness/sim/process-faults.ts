/** Faults that end or stop processes, and what their machines lose by it. */
import type { Cluster } from '../core/faults/cluster.ts';
import type { FaultTable } from '../core/faults/faults.ts';
import type { Evidence } from '../core/model/types.ts';
import type { PowerLoss } from './disk/disk.ts';
import type { Host } from './host.ts';
import type { Injector } from './injector.ts';

type ProcessFault = 'kill' | 'stop' | 'wipe' | 'power' | 'pause' | 'disk-rot';

export function processFaults({
  hostsOf,
  injure,
  injureEach,
}: Injector): Required<Pick<FaultTable, ProcessFault>> & Pick<Cluster, 'restart'> {
  /** Takes the process down, does something to the machine meanwhile, and tells what. */
  const down = (host: Host, how: Parameters<Host['holdDown']>[0], after: (loss: PowerLoss | undefined) => string) => {
    const before = life(host);
    const loss = host.holdDown(how);
    const more = after(loss);
    return { took: !host.up(), how: `${before} before, ${life(host)} now${more === '' ? '' : `; ${more}`}` };
  };
  const nothingMore = (): string => '';

  return {
    kill: ({ nodes }) => injureEach('kill', nodes, (host) => down(host, 'killed', nothingMore), release),
    stop: ({ nodes }) => injureEach('stop', nodes, (host) => down(host, 'stopped', nothingMore), release),
    wipe: ({ nodes }) =>
      injureEach(
        'wipe',
        nodes,
        (host) => down(host, 'killed', () => `${host.disk.wipe()} files are gone, ${host.disk.list().length} are left`),
        release,
      ),
    async restart(ids) {
      const { evidence } = await injure(
        `restart ${ids.join(' ')}`,
        () => {
          const started = hostsOf(ids).filter((host) => host.restart());
          return {
            took: true,
            how: started.map((host) => `${host.id}: had died, ${lifeAfterStart(host)}`).join(' | '),
          };
        },
        () => ({ took: true, how: '' }),
      );
      return evidence.how === '' ? undefined : evidence;
    },
    power: ({ nodes }) => injureEach('power-cut', nodes, (host) => down(host, 'power-cut', fate), release),
    async 'disk-rot'({ nodes, corruption }) {
      const damaged = new Set<Host>();
      return injureEach(
        `corruption ${JSON.stringify(corruption)}`,
        nodes,
        (host) => {
          const { disk } = host;
          if (!disk.list().some((file) => (disk.read(file)?.length ?? 0) > 0)) {
            return { took: false, how: 'there is nothing on its disk to damage', nothingToDo: true };
          }
          damaged.add(host);
          return down(host, 'killed', () => `${disk.corrupt(corruption)}`);
        },
        (host) => (damaged.has(host) ? release(host) : { took: true, how: 'nothing was done to it' }),
      );
    },
    pause: ({ nodes }) =>
      injureEach(
        'pause',
        nodes,
        (host) => {
          host.holdStill();
          const how = host.up() ? life(host) : `${life(host)}; one that starts is stopped at once`;
          return { took: host.paused(), how };
        },
        (host) => {
          host.releaseStill();
          return { took: true, how: host.paused() ? 'released, but another fault stops it' : life(host) };
        },
      ),
  };
}

const life = (host: Host): string =>
  !host.up() ? 'no process' : `process ${host.incarnation()}${host.paused() ? ', stopped' : ' runs'}`;

function release(host: Host): Evidence {
  host.releaseDown();
  return {
    took: true,
    how: host.heldDown() ? 'released, but another fault holds it down' : lifeAfterStart(host),
  };
}

/** One that crashes as it starts was started all the same: the history has the crash, and tells whether a fault excuses it. */
const lifeAfterStart = (host: Host): string => (host.up() ? life(host) : 'it was started and has crashed');

const fate = (loss: PowerLoss | undefined): string =>
  loss === undefined
    ? ''
    : `of ${loss.sectors} unsynced sectors ${loss.survived} survived, ${loss.torn} were torn, ` +
      `${loss.vanished} vanished; ${loss.undone} changes of the directory were undone`;
