import { only } from '../../kit/containers.ts';
import { ensembleWith } from '../../kit/zookeeper/ensemble.ts';

export default only(
  ensembleWith({
    snapshot: ({ node, post }) => post(`/snapshot/${node}`),
    leave: ({ input, post }) => post(`/leave/${input}`),
    addLearner: ({ input, post }) => post(`/observer/${input}`),
    join: ({ input, post }) => post(`/participant/${input}`),
  }),
);
