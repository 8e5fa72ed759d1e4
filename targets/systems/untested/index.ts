/** Systems that are available only as public images. The definitions follow their manuals and have never been run. */

import type { System } from '#harness/core/model/target';
import type { Json } from '#harness/core/model/types';
import { defineTarget } from '../../catalogue/define.ts';
import type { FailurePattern } from '../../catalogue/flaws.ts';
import { casAction } from '../parts/actions.ts';
import { realSystem } from '../parts/define.ts';
import { httpClient, request } from '../parts/http.ts';
import { allOfRole, between, underMixedFaults } from '../parts/scenarios.ts';
import { registerClient } from '../postgres/client.ts';
import * as postgres from '../postgres/connection.ts';

const untested = (image: string, standIn: string) => ({
  ...realSystem,
  roles: allOfRole('server'),
  untested: `defined on the image ${image} but never run; the closest tested target is \`${standIn}\``,
});

const registers = {
  invariant: 'registers are linearizable',
  detection: 'Read each key back after a fault, and compare it with the acknowledged writes.',
  prevention: 'Use strongly consistent reads, and treat a write that times out as possibly applied.',
  workload: 'register',
  target: 'random',
  faultSeconds: 5,
};
/** The title is shown by `list`, `explain` and the reports. */
const markUntested = (pattern: FailurePattern): FailurePattern => ({
  ...pattern,
  title: `${pattern.title} (untested definition)`,
});

/** A single container cannot be partitioned. */
const singleServerPattern = (name: string) =>
  markUntested({
    ...underMixedFaults(name, { ...registers, faults: [between(5, 10, 'pause'), between(15, 17, 'kill')] }),
    title: 'One server under a pause and a kill',
  });
const memory = 2 * 1024 ** 3;

const cockroachImage = 'cockroachdb/cockroach:v24.1.0';
const cockroachSetUp =
  'create user postgres; grant admin to postgres; create table postgres.public.registers (key text primary key, value int4)';

const cockroachSystem: System = {
  container: (node, nodes) => ({
    image: cockroachImage,
    command: ['start', '--insecure', '--store=/data', `--advertise-addr=${node}`, `--join=${nodes.join()}`],
    environment: { COCKROACH_SKIP_ENABLING_DIAGNOSTIC_REPORTING: 'true', COCKROACH_SKIP_UPDATE_CHECK: 'true' },
    ports: [26257, 8080],
    memory,
  }),
  helpers: ([first]) => ({
    init: {
      image: cockroachImage,
      entrypoint: [
        'sh',
        '-c',
        `cockroach init --insecure --host=${first} && cockroach sql --insecure --host=${first} -e '${cockroachSetUp}'`,
      ],
      ports: [],
      once: true,
    },
  }),
  ready: async (address) => (await postgres.queryOnce(address, 'select count(*) from registers')).length === 1,
};

const cockroachdb = defineTarget({
  ...untested(cockroachImage, 'etcd'),
  name: 'cockroachdb',
  defaultNodes: 3,
  reference: { readsAtStandbys: true },
  system: cockroachSystem,
  clients: { register: registerClient },
  patterns: [markUntested(underMixedFaults('cockroachdb', registers))],
});

const dynamoImage = 'amazon/dynamodb-local:2.5.2';

const dynamo = <T>(address: string, operation: string, body: Readonly<Record<string, Json>>) =>
  request<T>(address, '/', {
    body: { TableName: 'registers', ...body },
    headers: {
      'content-type': 'application/x-amz-json-1.0',
      'x-amz-target': `DynamoDB_20120810.${operation}`,
      // DynamoDB Local requires a well-formed signature but does not verify it.
      authorization:
        'AWS4-HMAC-SHA256 Credential=local/20240101/local/dynamodb/aws4_request, SignedHeaders=host, Signature=0',
    },
  });

const item = (key: string, value: Json) => ({ Item: { k: { S: key }, v: { N: String(value) } } });
const unless = (exception: string) => (error: Error) =>
  error.message.includes(exception) ? false : Promise.reject(error);

const dynamodb = defineTarget({
  ...untested(dynamoImage, 'cassandra'),
  name: 'dynamodb',
  defaultNodes: 1,
  reference: {},
  system: {
    container: () => ({
      image: dynamoImage,
      command: ['-jar', 'DynamoDBLocal.jar', '-sharedDb', '-dbPath', '/data', '-disableTelemetry'],
      environment: { AWS_EC2_METADATA_DISABLED: 'true' },
      user: 'root',
      ports: [8000],
      memory,
    }),
    async assemble({ n1 = '' }) {
      await dynamo(n1, 'CreateTable', {
        KeySchema: [{ AttributeName: 'k', KeyType: 'HASH' }],
        AttributeDefinitions: [{ AttributeName: 'k', AttributeType: 'S' }],
        BillingMode: 'PAY_PER_REQUEST',
      }).catch(unless('ResourceInUse'));
      return 'the table was created';
    },
  },
  clients: {
    register: httpClient({
      async read({ address }, { key }) {
        const { Item } = await dynamo<Partial<ReturnType<typeof item>>>(address, 'GetItem', {
          Key: { k: { S: key } },
          ConsistentRead: true,
        });
        return Item && Number(Item.v.N);
      },
      write: ({ address }, { key, input }) => dynamo(address, 'PutItem', item(key, input)),
      cas: casAction(({ address }, key, expected, replacement) => {
        const v = expected === null ? { Exists: false } : { Value: { N: String(expected) } };
        return dynamo(address, 'PutItem', { ...item(key, replacement), Expected: { v } }).then(
          () => true,
          unless('ConditionalCheckFailed'),
        );
      }),
    }),
  },
  patterns: [singleServerPattern('dynamodb')],
});

export const untestedSystems = { cockroachdb, dynamodb } as const;
