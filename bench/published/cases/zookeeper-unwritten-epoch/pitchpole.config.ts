import { only } from '../../kit/containers.ts';
import { ensembleWith } from '../../kit/zookeeper/ensemble.ts';

export default only(
  ensembleWith({ snapshot: ({ node, post }) => post(`/snapshot/${node}`) }, { tolerates: ['full-disk'] }),
);
