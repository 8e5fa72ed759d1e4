// The weakest level, so that the anomalies of galera-transactions do not end the run.
import { galera } from '../../kit/galera.ts';

export default galera('kill', 'read-committed');
