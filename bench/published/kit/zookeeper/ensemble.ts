/** Three ZooKeeper servers, which take snapshots often enough for a run to have some. */
import { type ConsensusOptions, consensus, defineService, type Service, type Target } from 'pitchpole';
import { java } from '../containers.ts';
import { registers } from '../registers.ts';

// The first snapshot is not synced, and a server that loses it in a power cut starts only with `snapshot.trust.empty`.
// That is safe here, because no log is ever purged.
const command = (reconfigures: boolean): string[] =>
  `/jre/bin/java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx256m -Dzookeeper.snapCount=5000
  -Dzookeeper.snapshot.trust.empty=true -Dreconfig=${reconfigures} -cp /app/jars/*:/app Server`.split(/\s+/);

export const ensembleWith = (
  hooks: NonNullable<ConsensusOptions['hooks']>,
  promises: Pick<Service, 'tolerates'> = {},
): Target =>
  defineService({
    name: 'service',
    nodes: 3,
    ...promises,
    container: (node, nodes) => ({
      ...java(),
      command: [...command(hooks.leave !== undefined), node, ...nodes],
      dataFolder: '/data',
    }),
    inspect: '/status',
    leads: (state) => state.leads === true && { term: Number(state.term) },
    implements: consensus({ electionTimeout: '1.5s', survives: 'power-loss', client: registers, hooks }),
  });

export const ensemble: Target = ensembleWith({});
