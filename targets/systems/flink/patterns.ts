/** The `flink` target: a Kafka broker, a JobManager and TaskManagers. Faults target the TaskManagers. */

import { seconds } from '#harness/core/model/define';
import type { ImageRecipe, System } from '#harness/core/model/target';
import type { NodeId } from '#harness/core/model/types';
import { defineTarget } from '../../catalogue/define.ts';
import { system as kafka } from '../kafka/cluster.ts';
import { realSystem, weakness } from '../parts/define.ts';
import { httpClient, request, servicePort, serviceReady } from '../parts/http.ts';
import { java, jvmImage, jvmMemory } from '../parts/jvm.ts';
import { between, lightLoad, rolesInOrder, underMixedFaults } from '../parts/scenarios.ts';
import { optionLines, script, writeFile } from '../parts/shell.ts';
import { runningCounts } from './counts.ts';
import { source } from './job.ts';

const [broker, jobManager] = ['n1', 'n2'];
const taskManagerPort = 6122;

/** Memory sizes that Flink's start scripts would normally compute. */
const memory = {
  'framework.heap.size': '64m',
  'task.heap.size': '128m',
  'task.off-heap.size': '0b',
  'framework.off-heap.size': '64m',
  'network.min': '16m',
  'network.max': '16m',
  'managed.size': '16m',
  'jvm-metaspace.size': '128m',
  'jvm-overhead.min': '64m',
  'jvm-overhead.max': '64m',
};

const optionsOf = (node: NodeId) => ({
  'jobmanager.rpc.address': jobManager,
  'rest.address': jobManager,
  'execution.target': 'remote',
  'taskmanager.host': node,
  'taskmanager.rpc.port': taskManagerPort,
  'taskmanager.cpu.cores': 1,
  ...Object.fromEntries(Object.entries(memory).map(([name, size]) => [`taskmanager.memory.${name}`, size])),
  'heartbeat.interval': 1000,
  'heartbeat.timeout': 8000,
  'cluster.registration.error-delay': 1000,
  // Without checkpoints, a failed job is not restarted by default.
  'restart-strategy.type': 'fixed-delay',
  'restart-strategy.fixed-delay.attempts': 1000,
});

const readAll = (address: string) => request(address, '/read', { timeoutMs: 9500 });

const system: System = {
  isHeavy: true,
  image: jvmImage('flink', {
    jars: [
      ...['clients', 'streaming-java', 'connector-base'].map((part) => `org.apache.flink:flink-${part}:2.3.0`),
      'org.apache.flink:flink-connector-kafka:5.0.0-2.2',
      'org.slf4j:slf4j-simple:1.7.36',
    ],
    source,
  }),
  images: [kafka.image as ImageRecipe],
  container(node, _, { checkpointMs, sink }) {
    if (node === broker) return kafka.container(node, [node], {});
    const main =
      node === jobManager
        ? `Main ${broker}:9092 ${checkpointMs} ${sink}`
        : 'org.apache.flink.runtime.taskexecutor.TaskManagerRunner --configDir /tmp';
    return {
      image: 'flink',
      command: script(
        writeFile('/tmp/config.yaml', optionLines(optionsOf(node), ': ')),
        `exec ${java('flink')} -Dorg.slf4j.simpleLogger.log.org.apache.kafka=warn ${main}`,
      ),
      ports: [node === jobManager ? servicePort : taskManagerPort],
      memory: jvmMemory,
    };
  },
  ready: serviceReady,
  assemble: (addresses) =>
    readAll(addresses[jobManager] as string).then(
      () => 'a record passed through the job from the input to the output topic',
    ),
};

const counting = { workload: runningCounts.name, rate: 30, settle: 0 };
const killed = {
  ...lightLoad,
  ...counting,
  duration: seconds(6),
  faults: [between(4.7, 5, 'kill', { role: 'task-manager' })],
};
const section = 'Flink: Fault Tolerance via State Snapshots';

const lostState = weakness('flink/lost-state', {
  title: 'A restarted job loses its counts',
  section,
  symptoms: 'After a TaskManager fails, a Flink job keeps running but its counts are too low.',
  causes:
    'Checkpointing is off, which is the default. The job resumes at the offsets committed to Kafka, with empty state.',
  detection: 'Alert if a stateful job has no recent completed checkpoint, and reconcile its counts after each restart.',
  prevention: 'Enable checkpointing, so that state and offsets are restored together.',
  scenario: killed,
  expect: ['wrong-count'],
  flaws: {
    'no-checkpoints': { about: 'checkpoints are disabled (the default)', switches: { checkpointMs: 0, sink: 'NONE' } },
  },
});

const repeatedOutput = weakness('flink/repeated-output', {
  title: 'Output after the last checkpoint is written twice',
  section,
  symptoms: 'After a Flink job restarts, its counts are correct but some output records appear twice.',
  causes:
    'The job returns to its last checkpoint and emits the later results again. An at-least-once sink has already published them.',
  detection: 'Look for repeated records in the output topic between the last checkpoint and the restart.',
  prevention: 'Use an exactly-once sink and consume its topic with `read_committed`, or deduplicate downstream.',
  scenario: killed,
  expect: ['duplicated-write'],
  flaws: { 'at-least-once': { about: 'the sink writes without transactions', switches: { sink: 'AT_LEAST_ONCE' } } },
});

export const flink = defineTarget({
  ...realSystem,
  name: 'flink',
  roles: rolesInOrder('broker', 'job-manager', 'task-manager'),
  clientRole: 'job-manager',
  defaultNodes: 3,
  reference: { checkpointMs: 2000, sink: 'EXACTLY_ONCE' },
  system,
  clients: {
    [runningCounts.name]: httpClient({
      add: ({ address }, { input }) => request(address, `/add/${input}`),
      read: ({ address }) => readAll(address),
    }),
  },
  workloads: [runningCounts],
  patterns: [
    lostState,
    repeatedOutput,
    underMixedFaults('flink', {
      ...counting,
      invariant: 'each number is counted and written exactly once',
      detection: 'Reconcile the committed output with the input topic after each restart of the job.',
      prevention: 'Enable checkpoints, use an exactly-once sink, and consume its output with `read_committed`.',
      target: 'n3',
      faultSeconds: 2.5,
    }),
  ],
});
