/** Gives access to a container only after the engine has confirmed that this run owns it. */
import type Docker from 'dockerode';
import type { OwnContainer } from '../../core/model/own-container.ts';
import { ownerLabel, runLabel } from '../engine/engine.ts';
import { owner } from '../engine/owner.ts';
import type { ContainerNode } from './container-node.ts';

export function ownContainer(node: Pick<ContainerNode, 'container'>, run: string): OwnContainer {
  async function inspect(): Promise<Docker.ContainerInspectInfo> {
    const info = await node.container.inspect();
    if (!isOwn(info.Config.Labels, run)) throw refusal('NOT_OWNED', 'the container does not belong to this run');
    return info;
  }
  return {
    async address(port) {
      const { State, NetworkSettings } = await inspect();
      const published = NetworkSettings.Ports?.[`${port}/tcp`]?.find(({ HostIp }) => HostIp === '127.0.0.1');
      if (!State.Running || published === undefined) throw refusal('NOT_RUNNING', 'the container is down');
      return `127.0.0.1:${published.HostPort}`;
    },
  };
}

const isOwn = (labels: Readonly<Record<string, string>> | null, run: string): boolean =>
  labels?.[runLabel] === run && labels[ownerLabel] === owner();

const refusal = (code: string, message: string): Error => Object.assign(new Error(message), { code });
