/** Crashes programs at a file operation. As on containers, the call is stopped, and an ordinary kill or power cut follows. */
import { basename } from 'node:path';
import { type ActivitySource, subscribe } from '#harness/core/faults/activity';
import type { Cluster, CrashPoint, Trap } from '#harness/core/faults/cluster';
import { countsFor, type DataCall } from '#harness/core/faults/crash-point';
import { createSiteNamer, type ReachedSite, SiteCounter } from '#harness/core/faults/crash-sites';
import type { NodeId } from '#harness/core/model/types';
import type { ProgramHost } from '../host.ts';
import type { FileStop } from '../machine.ts';
import type { Clients } from './clients.ts';
import { pathInData } from './data-files.ts';
import type { Service } from './service.ts';

type Listener = (host: ProgramHost, call: DataCall) => FileStop | undefined;

interface Stopped extends ReachedSite {
  readonly host: ProgramHost;
  readonly isHeld: boolean;
  readonly how: string;
}

export function crashTraps(
  services: readonly Service[],
  clients: Clients,
  inject: Cluster['inject'],
): Required<Pick<Cluster, 'trap' | 'watchSites'>> & { readonly files: ActivitySource } {
  const listeners = new Set<Listener>();
  const helpers = services.filter(({ isHelper }) => isHelper).map(({ id }) => id);
  for (const service of services) reportCalls(service, listeners);

  async function trap(nodes: readonly NodeId[], point: CrashPoint): Promise<Trap> {
    const { by, tears, moment, hold } = point;
    let count = 0;
    let onStop = (_: Stopped): void => {};
    const reached = new Promise<Stopped>((resolve) => {
      onStop = resolve;
    });
    const hosts = services.filter(({ id }) => nodes.includes(id)).map(({ host }) => host);
    const remove = (): void => {
      listeners.delete(listener);
      for (const { traps } of hosts) traps.delete(listener);
    };
    const listener: Listener = (host, call) => {
      if (!nodes.includes(host.id) || !countsFor(point, call)) return undefined;
      count++;
      if (count < point.operation) return undefined;
      remove();
      const stop: FileStop['stop'] = (canWait) => {
        const isHeld = canWait && hold !== undefined;
        if (!isHeld) endProcess(host, by);
        const how = `${host.id} was stopped at the ${call.operation ?? call.site?.call} of ${call.names[0]}`;
        clients.after(0, () => onStop({ node: host.id, site: call.site?.name, host, isHeld, how }));
      };
      return { moment, stop };
    };
    const sprung = reached.then(async ({ host, isHeld, how }) => {
      if (isHeld) await hold?.();
      const crash = await inject(tears === false ? { kind: 'power', nodes, tears } : { kind: by, nodes });
      if (!isHeld) await clients.act(`crash point ${host.id}`, () => host.releaseDown());
      return { ...crash, evidence: { ...crash.evidence, how: `${how}; ${crash.evidence.how}` } };
    });
    listeners.add(listener);
    for (const { traps } of hosts) traps.add(listener);
    return {
      reached,
      sprung,
      isSprung: () => count >= point.operation,
      disarm() {
        remove();
        return count;
      },
    };
  }

  return {
    trap,
    files: (report) =>
      subscribe(listeners, ({ id }, { site }) => {
        if (site !== undefined && !helpers.includes(id))
          report({ kind: 'file', node: id, call: site.call, site: site.name });
        return undefined;
      }),
    async watchSites(nodes) {
      const seen = new SiteCounter();
      const listener: Listener = ({ id }, { site }) => {
        if (nodes.includes(id) && site !== undefined) seen.add(site);
        return undefined;
      };
      listeners.add(listener);
      return { report: async () => seen.report(), stop: async () => void listeners.delete(listener) };
    },
  };
}

/** Keeps the node down until the fault does. A power cut tells no peer, and is recorded when it is injected. */
function endProcess(host: ProgramHost, by: CrashPoint['by']): void {
  if (by === 'power') host.terminate(true);
  host.holdDown('killed');
}

/** Calls are named even without a listener, so that a site's name does not depend on when its trap was set. */
function reportCalls(service: Service, listeners: ReadonlySet<Listener>): void {
  const { host } = service;
  let incarnation = host.incarnation();
  let nameSite = createSiteNamer(!host.up());
  host.beforeFileCall = ({ call, operation, file }) => {
    const path = pathInData(service, file);
    if (path === undefined) return undefined;
    if (incarnation !== host.incarnation()) {
      incarnation = host.incarnation();
      nameSite = createSiteNamer(true);
    }
    const described = { operation, site: nameSite(call, path), names: [path, basename(path)] };
    for (const listener of listeners) {
      const stop = listener(host, described);
      if (stop !== undefined) return stop;
    }
    return undefined;
  };
}
