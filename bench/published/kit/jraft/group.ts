/** Three nodes of `Server.java`. */
import { type Config, type Contract, defineService, type Service } from 'pitchpole';
import { only, smallJava } from '../containers.ts';

// Its queues spin. With `-Xbatch`, a simulated run repeats all the same.
const JDK_JAVA_OPTIONS =
  '-Xbatch --add-opens=java.base/java.nio=ALL-UNNAMED --add-opens=java.base/java.lang=ALL-UNNAMED';

export const group = (contract: Contract, more: Partial<Service> = {}): Config =>
  only(
    defineService({
      name: 'service',
      nodes: 3,
      container: (node, nodes) => ({
        ...smallJava(node, ...nodes),
        environment: { JDK_JAVA_OPTIONS },
        dataFolder: '/data',
      }),
      inspect: '/status',
      leads: ({ leaderTerm }) => Number(leaderTerm) > 0 && { term: Number(leaderTerm) },
      implements: contract,
      ...more,
    }),
  );
