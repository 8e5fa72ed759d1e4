// Galera calls itself synchronous, with no lag, no lost transactions, and a level between REPEATABLE READ and SERIALIZABLE.
import { galera } from '../../kit/galera.ts';

// After a crash of all nodes, an operator may have to found the cluster again.
export default galera('nothing', 'strong-snapshot-isolation');
