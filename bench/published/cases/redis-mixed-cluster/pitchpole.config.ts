import { defineService } from 'pitchpole';
import { only, scripted } from '../../kit/containers.ts';
import { shardWith } from '../../kit/redis/cluster.ts';

export default only(
  defineService({
    ...shardWith(),
    container: (node) => scripted('redis/cluster.sh', 'beside', node, 6379),
    upgrade: { environment: { PATH: '/app/env/bin:/usr/bin:/bin' } },
  }),
);
