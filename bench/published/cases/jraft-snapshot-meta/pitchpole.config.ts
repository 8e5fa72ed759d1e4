import { consensus, defineService } from 'pitchpole';
import { only, smallJava } from '../../kit/containers.ts';
import { hooks } from '../../kit/raft/cluster.ts';
import { registers } from '../../kit/registers.ts';

// Its queues spin. With `-Xbatch`, a simulated run repeats all the same.
const JDK_JAVA_OPTIONS =
  '-Xbatch --add-opens=java.base/java.nio=ALL-UNNAMED --add-opens=java.base/java.lang=ALL-UNNAMED';

export default only(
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
    implements: consensus({ electionTimeout: '2s', survives: 'power-loss', client: registers, hooks }),
  }),
);
