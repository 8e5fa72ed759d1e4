/** Looks into the containers of a run, through the engine and the fault agent. */
import { posix } from 'node:path';
import { pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';
import { extract } from 'tar-stream';
import type { Examination, Examiner, TextFile } from '#harness/core/model/stack/examination';
import type { NodeId } from '#harness/core/model/types';
import { assert } from '#harness/core/util/errors';
import { stableAfterMs } from '../../common/restart-policy.ts';
import type { AgentLink } from '../agent-link.ts';
import { statusOf } from '../engine/engine.ts';
import type { ContainerNode } from './container-node.ts';
import { variablesIn } from './fleet.ts';

/** How much of an archive is read. A folder may hold all the data of a server. */
const maxBytes = 1024 * 1024;
const bytesOfHeader = 512;
const maxLinks = 4;
/** In the engine's list of changes. */
const added = 1;

export function createExaminer(containers: ReadonlyMap<NodeId, ContainerNode>, agent: AgentLink): Examiner {
  function nodeOf(id: NodeId): ContainerNode {
    const node = containers.get(id);
    assert(node !== undefined, `the run has no container ${id}`);
    return node;
  }
  return {
    examine: (id) => examine(nodeOf(id), [...containers.values()], agent),
    readFiles: (id, path) => readFiles(nodeOf(id), path),
    async addedPaths(id) {
      const changes: readonly { Path: string; Kind: number }[] | null = await nodeOf(id).container.changes();
      return (changes ?? []).filter(({ Kind }) => Kind === added).map(({ Path }) => Path);
    },
  };
}

async function examine(node: ContainerNode, all: readonly ContainerNode[], agent: AgentLink): Promise<Examination> {
  const [{ Config, HostConfig, Mounts, State }, { inside }] = await Promise.all([
    node.container.inspect(),
    agent.ask({ do: 'examine-container', container: node.container.id }),
  ]);
  const { processes = [], connections = [] } = inside ?? {};
  const whenDown = node.alive() ? 'restarting' : 'exited';
  const exitCode = await node.exitCode();
  const mayFailAgain =
    (exitCode ?? 0) !== 0 && node.uptimeMs() < stableAfterMs && processes.every(({ ports }) => ports.length === 0);
  return {
    state: node.running() && !mayFailAgain ? 'running' : whenDown,
    exitCode,
    health: State.Health?.Status,
    lastOutput: node.lastOutput(),
    environment: variablesIn(Config.Env),
    declaredPorts: Object.keys(Config.ExposedPorts ?? {}).map((port) => Number.parseInt(port, 10)),
    mountPoints: [...Mounts.map(({ Destination }) => Destination), ...Object.keys(HostConfig.Tmpfs ?? {})],
    processes,
    peers: connections.flatMap(({ peerAddress, peerPort: port }) => {
      const peer = all.find(({ address }) => address === peerAddress);
      return peer === undefined || peer === node ? [] : { node: peer.id, port };
    }),
  };
}

async function readFiles(
  { container }: Pick<ContainerNode, 'container'>,
  path: string,
  linksLeft = maxLinks,
): Promise<TextFile[]> {
  const archive = await container.getArchive({ path }).catch((error: unknown) => {
    // Nothing is there, or a part of the path is no folder.
    if (statusOf(error) === undefined) throw error;
  });
  if (archive === undefined) return [];
  const entries = extract();
  const files: TextFile[] = [];
  const links: string[] = [];
  let bytes = 0;
  // To stop early ends the pipeline with an error. A real one ends the loop too.
  pipeline(archive, entries, () => {});
  for await (const entry of entries) {
    const { name, type, size = 0, linkname } = entry.header;
    const own = posix.join(posix.dirname(path), name);
    bytes += bytesOfHeader + size;
    if (bytes > maxBytes) break;
    if (type === 'symlink' && own === path) links.push(posix.resolve(posix.dirname(own), linkname ?? ''));
    const content = await text(entry);
    if (type === 'file' && !content.includes('\0')) files.push({ path: own, text: content });
  }
  const [link] = links;
  return link === undefined || linksLeft === 0 ? files : readFiles({ container }, link, linksLeft - 1);
}
