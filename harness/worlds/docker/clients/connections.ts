/** How clients reach nodes and helpers: through their published ports on loopback. */
import type { Agent } from 'node:http';
import { closedAddress } from '#harness/core/model/stack/closed-address';
import type { RunningStack } from '#harness/core/model/target';
import { isSystem } from '#harness/core/model/target-kinds';
import type { World, WorldOptions } from '#harness/core/model/world';
import { defined } from '#harness/core/util/defined';
import { createRandom } from '#harness/core/util/random';
import { ports } from '../entry/settings.ts';
import type { ClusterParts } from '../faults/injector.ts';
import type { ContainerNode } from '../nodes/container-node.ts';
import { createExaminer } from '../nodes/examiner.ts';
import { execIn } from '../nodes/exec.ts';
import { ask } from '../nodes/http.ts';
import { ownContainer, ownFolders } from '../nodes/own-container.ts';
import { isIsolated, type Started } from '../nodes/start-up.ts';
import { createRedirect } from '../redirect/redirect.ts';
import type { Stack } from '../redirect/stack.ts';
import type { RunClock } from '../run-clock.ts';

export function connectionsTo(
  { seed, roles, secrets, target }: WorldOptions,
  { nodes, helpers, agent }: Started,
  { now, at, act, isOver }: RunClock,
  http: Agent,
  {
    run,
    engine,
    labels,
    outside,
    clientPorts,
    clientProgram,
  }: Pick<Stack, 'engine' | 'labels' | 'outside'> &
    Pick<ClusterParts, 'clientPorts' | 'clientProgram'> & { readonly run: string },
): World['connection'] {
  const random = createRandom(seed);
  const ids = Object.keys(roles);
  const reachable = new Map([...nodes, ...helpers].map((node) => [node.id, node]));
  /** A container by its name, or all that have the name as an alias, such as the replicas of a service. */
  const containersNamed = (name: string): readonly ContainerNode[] => {
    const exact = reachable.get(name);
    return exact === undefined
      ? [...reachable.values()].filter(({ setting }) => setting.aliases?.includes(name))
      : [exact];
  };
  const stack: RunningStack = {
    containers: new Map([...reachable].map(([id, { setting }]) => [id, setting])),
    learnSecret: (value) => secrets?.learn(value),
    ...defined({ clientProgram }),
    isIsolated: isIsolated(target),
    ...(isSystem(target) && { asClient: clientPorts.asClient }),
    addressForProgram: clientPorts.addressForProgram,
    isDown: (name) => !containersNamed(name).some((container) => container.running()),
    startsOf: (id) => reachable.get(id)?.incarnation() ?? 0,
    atEnd: clientPorts.atEnd,
    examiner: createExaminer(reachable, agent),
    redirectDocker: (options) =>
      createRedirect([...reachable.values()], { ...options, engine, labels, outside, name: `pitchpole-${run}` }),
    own(name) {
      const node = reachable.get(name);
      return node && ownContainer(node, run);
    },
    ownFolders(names) {
      const running = [...reachable.values()].filter((node) => node.alive());
      const others = running.filter(({ id }) => !names.includes(id));
      return ownFolders(
        running.filter(({ id }) => names.includes(id)),
        others,
        { run, engine, agent },
      );
    },
    async exec(name, command, timeoutMs) {
      const container = containersNamed(name).find((one) => one.running());
      if (container === undefined) throw new Error('it is down');
      // The engine may listen on a TCP port.
      return clientPorts.asClient('anywhere', () => execIn(container, { command }, timeoutMs));
    },
  };
  return (process, node) => ({
    process,
    node,
    nodes: ids,
    stack,
    now,
    random: random.split(`client:${process}`),
    after: (delay, action) => at(now() + delay, action),
    request(to, body, timeout, done) {
      const finish: typeof done = (reply) => {
        if (isOver()) return;
        done(reply);
        act();
      };
      const port = reachable.get(to)?.port(ports.clients);
      if (port === undefined) setImmediate(finish, { kind: 'refused', reason: `${to} is down` });
      else ask({ agent: http, port, method: 'POST', path: '/request', body, timeoutMs: timeout / 1e6 }, finish);
    },
    address(to, port) {
      const named = containersNamed(to);
      const running = named.filter((container) => container.running());
      const chosen = running[process % running.length] ?? named[0];
      const published = chosen?.hostPorts.get(port ?? chosen.setting.ports[0] ?? 0);
      return published === undefined ? closedAddress : `127.0.0.1:${published}`;
    },
  });
}
