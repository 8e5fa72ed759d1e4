/** Three ZooKeeper servers, which take snapshots often enough for a run to have some. */
import { consensus, defineService, type Target } from 'pitchpole';
import { java } from '../containers.ts';
import { registers } from '../registers.ts';

// The first snapshot is not synced, and a server that loses it in a power cut starts only with `snapshot.trust.empty`.
// That is safe here, because no log is ever purged.
const command = `/jre/bin/java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx256m -Dzookeeper.snapCount=5000
  -Dzookeeper.snapshot.trust.empty=true -cp /app/jars/*:/app Server`;

export const ensemble: Target = defineService({
  name: 'service',
  nodes: 3,
  container: (node, nodes) => ({ ...java(), command: [...command.split(/\s+/), node, ...nodes], dataFolder: '/data' }),
  inspect: '/status',
  leads: (state) => state.leads === true && { term: Number(state.term) },
  implements: consensus({ electionTimeout: '1.5s', survives: 'power-loss', client: registers }),
});
