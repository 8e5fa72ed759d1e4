import { only } from '../../kit/containers.ts';
import { cluster } from '../../kit/etcd.ts';

export default only(cluster({ maintain: ({ post }) => post('/v3/maintenance/defragment', {}) }));
