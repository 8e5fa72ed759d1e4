/** Brings the assertions and the sanitizers' reports of a run's containers into its history. */
import { clientProgramId } from '#harness/core/client-program/model';
import { isSystem } from '#harness/core/model/target-kinds';
import type { WorldOptions } from '#harness/core/model/world';
import { SelfCheckCollector } from '#harness/core/self-checks/collector';
import type { AgentLink } from '../agent-link.ts';
import type { RunClock } from '../run-clock.ts';
import type { NodeListener } from './container-node.ts';

export interface SelfChecks {
  /** Adds the reading of each container's output and assertions to what the listener does. */
  extend(listener: NodeListener): NodeListener;
  /** Call it before any container starts. */
  useAgent(agent: AgentLink): void;
  /** Records all that has been written so far. */
  flush(): Promise<void>;
}

/** Returns undefined for a run that has none: that of a mechanism, an older one, or one whose node starts on many disks. */
export function createSelfChecks(
  { target, recorder, tracesStore }: WorldOptions,
  clock: RunClock,
  mask: (text: string) => string,
): SelfChecks | undefined {
  if (!isSystem(target) || tracesStore) return undefined;
  const collector = new SelfCheckCollector({
    mask,
    note(node, name, data) {
      if (!clock.isOver()) recorder.event({ at: clock.now(), node, kind: 'note', name, data });
    },
  });
  let link: AgentLink | undefined;
  return {
    extend: (listener) => ({
      ...listener,
      assertions: {
        async starting(node, container) {
          collector.endOutput(node);
          await link?.ask({ do: 'follow-assertions', node, container, isBeforeStart: true });
        },
        started: (node, container) => link?.tell({ do: 'follow-assertions', node, container, isBeforeStart: false }),
      },
      output(node, text) {
        if (node !== clientProgramId) collector.logged(node, text);
        listener.output(node, text);
      },
    }),
    useAgent(agent) {
      link = agent;
      agent.onEvent(({ assertions }) => {
        if (assertions === undefined) return;
        if (assertions.isStart) collector.endFile(assertions.node);
        collector.wrote(assertions.node, assertions.text);
      });
    },
    async flush() {
      await link?.ask({ do: 'read-assertions' });
      collector.flush();
    },
  };
}
