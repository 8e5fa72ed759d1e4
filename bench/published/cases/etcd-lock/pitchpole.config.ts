import { conda, only } from '../../kit/containers.ts';
import { lockService } from '../../kit/etcd/lock.ts';
import { threeMembers } from '../../kit/etcd.ts';

export default only(threeMembers(lockService, (...flags) => conda('etcd', ...flags)));
