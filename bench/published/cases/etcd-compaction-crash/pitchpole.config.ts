import { only } from '../../kit/containers.ts';
import { compact } from '../../kit/etcd/compact.ts';
import { cluster } from '../../kit/etcd.ts';

export default only(cluster({ maintain: compact }));
