/** The databases that `pitchpole run` knows in a Compose file. To add one, write its `Family` and list it here. */
import type { Family } from '#harness/databases/family';
import { consul } from './consul/family/index.ts';
import { etcd } from './etcd/family/index.ts';
import { kafka } from './kafka/family/index.ts';
import { mongodb } from './mongodb/family/index.ts';
import { mysql } from './mysql/family/index.ts';
import { nats } from './nats/family/index.ts';
import { postgres } from './postgres/family/index.ts';
import { rabbitmq } from './rabbitmq/family/index.ts';
import { redis } from './redis/family/index.ts';
import { zookeeper } from './zookeeper/family/index.ts';

export const families: readonly Family[] = [
  postgres,
  mysql,
  redis,
  mongodb,
  kafka,
  nats,
  rabbitmq,
  etcd,
  zookeeper,
  consul,
];

export const familyNamed = (name: string): Family => families.find((family) => family.name === name) as Family;
