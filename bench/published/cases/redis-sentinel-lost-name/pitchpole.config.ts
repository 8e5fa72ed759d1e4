import { only } from '../../kit/containers.ts';
import { watched } from '../../kit/redis/sentinel.ts';

export default only(watched('name'));
