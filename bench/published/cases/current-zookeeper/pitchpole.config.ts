import { only } from '../../kit/containers.ts';
import { ensemble } from '../../kit/zookeeper/ensemble.ts';

export default only(ensemble);
