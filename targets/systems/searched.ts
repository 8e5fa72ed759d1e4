/** The built-in systems of the known families. Their containers form a cluster by themselves, so they are searched as a Compose file is. */

export interface Searched {
  /** Default: those of its patterns. */
  readonly nodes?: number;
  /** The defaults of `--writes`. */
  readonly writes?: Readonly<Record<string, string>>;
}

export const searchedSystems: Readonly<Record<string, Searched>> = {
  postgres: {},
  patroni: {},
  mysql: {},
  mariadb: {},
  galera: {},
  redis: { nodes: 3 },
  mongodb: {},
  kafka: {},
  nats: {},
  rabbitmq: { writes: { queue: 'quorum' } },
  etcd: {},
  zookeeper: {},
  consul: {},
};
