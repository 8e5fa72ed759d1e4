/** The requests of `examples/etcd`, under a name that a case can also import from its installed copy. */
export { client, hooks } from '../../examples/etcd/api.ts';
