/** The layouts of Kafka's messages, as in `common/message/*.json` of kafka-clients 4.3, up to the last field that is needed. */

/** A number is the size of an integer, and a layout stands for an array of such structures. */
export type Type = number | 'string' | 'bytes' | 'uuid' | 'int32s' | Layout;
type Field = readonly [name: string, Type, firstVersion?: number, lastVersion?: number];
export type Layout = readonly Field[];

interface Api {
  readonly name: string;
  /** From this version on, lengths are variable integers, and structures end with tagged fields. */
  readonly flexible: number;
  /** A later version may have another layout, so it is not read. */
  readonly latest: number;
  readonly request: Layout;
  readonly reply: Layout;
}

/** @param idVersion the first version that has the topic's ID instead of its name */
const topics = (idVersion: number, ...partition: Layout): Field => [
  'topics',
  [
    ['topic', 'string', 0, idVersion - 1],
    ['topicId', 'uuid', idVersion],
    ['partitions', [['partition', 4], ...partition]],
  ],
];
const never = Number.POSITIVE_INFINITY;

/** By API key. */
export const apis: Readonly<Record<number, Api>> = {
  0: {
    name: 'Produce',
    flexible: 9,
    latest: 13,
    request: [['transactionalId', 'string', 3], ['acks', 2], ['timeout', 4], topics(13, ['records', 'bytes'])],
    reply: [
      topics(
        13,
        ['error', 2],
        ['offset', 8],
        ['appendTime', 8, 2],
        ['startOffset', 8, 5],
        [
          'recordErrors',
          [
            ['index', 4],
            ['message', 'string'],
          ],
          8,
        ],
        ['message', 'string', 8],
      ),
    ],
  },
  1: {
    name: 'Fetch',
    flexible: 12,
    latest: 18,
    request: [['replica', 4, 0, 14]],
    reply: [
      ['throttle', 4, 1],
      ['error', 2, 7],
      ['session', 4, 7],
      topics(
        13,
        ['error', 2],
        ['highWatermark', 8],
        ['stableOffset', 8, 4],
        ['startOffset', 8, 5],
        ['aborted', [['producerAndOffset', 16]], 4],
        ['readReplica', 4, 11],
        ['records', 'bytes'],
      ),
    ],
  },
  // Only for the IDs of topics, which came with version 10.
  3: {
    name: 'Metadata',
    flexible: 9,
    latest: 13,
    request: [],
    reply: [
      ['throttle', 4],
      [
        'brokers',
        [
          ['node', 4],
          ['host', 'string'],
          ['port', 4],
          ['rack', 'string'],
        ],
        10,
      ],
      ['cluster', 'string', 10],
      ['controller', 4],
      [
        'topics',
        [
          ['error', 2],
          ['topic', 'string'],
          ['topicId', 'uuid'],
          ['isInternal', 1],
          [
            'placements',
            [
              ['errorAndLeader', 14],
              ['replicas', 'int32s'],
              ['inSync', 'int32s'],
              ['offline', 'int32s'],
            ],
          ],
          ['operations', 4],
        ],
        10,
      ],
    ],
  },
  8: {
    name: 'OffsetCommit',
    flexible: 8,
    latest: 10,
    request: [
      ['group', 'string'],
      ['generation', 4, 1],
      ['member', 'string', 1],
      ['instance', 'string', 7],
      ['retention', 8, 2, 4],
      topics(10, ['offset', 8], ['time', 8, 1, 1], ['epoch', 4, 6], ['metadata', 'string']),
    ],
    reply: [['throttle', 4, 3], topics(10, ['error', 2])],
  },
  26: {
    name: 'EndTxn',
    flexible: 3,
    latest: 5,
    request: [
      ['transactionalId', 'string'],
      ['producerAndEpoch', 10],
      ['isCommit', 1],
    ],
    reply: [
      ['throttle', 4],
      ['error', 2],
    ],
  },
  28: {
    name: 'TxnOffsetCommit',
    flexible: 3,
    latest: 5,
    request: [
      ['transactionalId', 'string'],
      ['group', 'string'],
      ['producerAndEpoch', 10],
      ['generation', 4, 3],
      ['member', 'string', 3],
      ['instance', 'string', 3],
      topics(never, ['offset', 8], ['epoch', 4, 2], ['metadata', 'string']),
    ],
    reply: [['throttle', 4], topics(never, ['error', 2])],
  },
  // These move records too, but their content is not read.
  78: { name: 'ShareFetch', flexible: 0, latest: -1, request: [], reply: [] },
  79: { name: 'ShareAcknowledge', flexible: 0, latest: -1, request: [], reply: [] },
};
