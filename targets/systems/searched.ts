/** The built-in systems of the known families. Their containers form a cluster by themselves, so they are searched as a Compose file is. */

export interface Searched {
  /** Default: those of its patterns. */
  readonly nodes?: number;
  /** It exits by design if it reaches no peers in its start, and relies on being started again. Default: false. */
  readonly restarts?: boolean;
  /** The defaults of `--writes`. */
  readonly writes?: Readonly<Record<string, string>>;
}

export const searchedSystems: Readonly<Record<string, Searched>> = {
  postgres: {},
  patroni: { restarts: true },
  mysql: {},
  mariadb: {},
  galera: {},
  redis: { nodes: 3 },
  mongodb: {},
  kafka: { restarts: true },
  nats: {},
  rabbitmq: { restarts: true, writes: { queue: 'quorum' } },
  etcd: {},
  zookeeper: {},
  consul: {},
};
