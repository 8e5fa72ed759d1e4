/** The servers that have been run in the simulator. Each has a folder with its config, and most have a `start.sh`. */
import type { ImageRecipe } from '#harness/core/model/target';
import { jdk } from '#targets/systems/parts/jvm';

export interface Server {
  /** What its image has. Absent if the config names an official image. */
  readonly image?: Omit<ImageRecipe, 'name'>;
  /** The npm packages that its config needs, and that this repository does not have. */
  readonly drivers?: readonly string[];
  /** The anomalies of its traced failures. `servers.md` and `track-record.md` in `docs/reference` describe them. */
  readonly fails?: RegExp;
}

const debian = (...packages: string[]): Server => ({ image: { packages } });
const conda = (name: string): Server => ({ image: { packages: [], conda: [name] } });

export const servers: Readonly<Record<string, Server>> = {
  consul: conda('consul=1.7.3'),
  couchdb: conda('couchdb=3.3.1'),
  dqlite: debian('go-dqlite'),
  galera: {
    ...debian('mariadb-server', 'galera-4', 'rsync', 'diffutils', 'iproute2', 'lsof'),
    fails: /lost-write|no-recovery/,
  },
  garage: { ...conda('garage=2.2.0'), fails: /node-crashed/ },
  gunicorn: debian('gunicorn', 'python3'),
  kafka: {
    image: {
      upon: jdk,
      packages: [],
      jars: ['org.apache.kafka:kafka_2.13:4.4.0', 'org.apache.logging.log4j:log4j-slf4j-impl:2.25.5'],
    },
    drivers: ['kafkajs@2.2.4'],
  },
  kvrocks: conda('kvrocks=2.14.0'),
  minio: { ...conda('minio-server=2025.01.20.14.49.07'), fails: /lost-write|stale-read/ },
  mongodb: { ...conda('mongodb=8.3.7'), fails: /unavailable/ },
  'mysql-group-replication': { ...conda('mysql-server=9.6.0'), fails: /diverged-replicas|no-recovery/ },
  nginx: debian('nginx'),
  nomad: { ...conda('nomad=1.11.3'), fails: /unavailable/ },
  opensearch: conda('opensearch=3.5.0'),
  patroni: {
    image: {
      packages: ['postgresql', 'patroni', 'python3-etcd', 'etcd-server'],
      prepare: 'python3 -m compileall -q /usr/lib/python3*',
    },
    fails: /lost-write|dirty-read|incompatible-order|G-nonadjacent/,
  },
  postgres: {},
  rabbitmq: { ...conda('rabbitmq-server=4.2.5'), fails: /node-crashed|no-recovery/ },
  'redis-sentinel': {},
  tarantool: { ...debian('tarantool'), drivers: ['tarantool-driver@3'], fails: /not-converged|no-recovery/ },
  'valkey-cluster': conda('valkey-server=9.1.0'),
  vault: { ...conda('vault=2.0.1'), fails: /stale-read|lost-write|unavailable/ },
};
