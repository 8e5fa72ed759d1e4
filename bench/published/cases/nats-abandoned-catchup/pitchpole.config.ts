import { only } from '../../kit/containers.ts';
import { stream } from '../../kit/nats/stream.ts';

export default only(stream('kill'));
