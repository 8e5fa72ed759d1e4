import { defineService } from 'pitchpole';
import { only, scripted } from '../../kit/containers.ts';
import { shardWith } from '../../kit/redis/cluster.ts';

export default only(
  defineService({
    ...shardWith({ electionTimeout: '2s', survives: 'kill' }),
    container: (node) => scripted('redis/cluster.sh', 'app/env', node, 6379),
  }),
);
