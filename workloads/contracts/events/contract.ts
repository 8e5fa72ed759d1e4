/** The contract of mechanism M7. */

import { z } from 'zod';
import { seconds } from '#harness/core/model/define';
import type { Contract } from '#harness/service/contracts/contract';
import { mistake } from '#harness/service/mistakes';
import { contractOf, type WithProgram } from '../parts/contract.ts';
import type { ContractDefinition, FunctionRule, Given, Need } from '../parts/definition.ts';
import { stubsOf } from '../parts/dependency/dependency.ts';
import { namesIn } from '../parts/dependency/keys.ts';
import { survivesKill, survivesPowerLoss } from '../parts/promises.ts';
import { failoverNeeds } from '../parts/replicas/failover.ts';
import { padded, unpadded } from '../parts/rows/padding.ts';
import { generatedPattern } from '../parts/search.ts';
import { nodesNamed, requireNeeds } from '../parts/validation.ts';
import { cards } from './cards.ts';
import { generated } from './generated.ts';
import { model } from './model.ts';
import { type EventsOptions, type Promises, promises } from './options.ts';
import { recoverQueue } from './scenarios/queue.ts';
import { recover } from './scenarios/scenario.ts';
import { acknowledgementLost, eventDelayed, eventLoss } from './scenarios/scripts.ts';
import { store } from './store.ts';

/**
 * Producers, a broker or job queue, and one group of consumers. The client nodes are the producers. Configure quick redelivery for the
 * test, such as after 2 s, and commit offsets at least once a second. This function is also called `queue`.
 *
 * Always checked: `delivery` and `deliversWithin`. Losses, repeats and reordering that the promises allow are counted. With `dependency`,
 * a consumer is killed exactly while it handles an event. Without it, consumers are killed under load, which may miss a short gap.
 * The broker gets faults only if it is in `nodes`, and its failover is tested only with `failsOver`.
 *
 * @example
 * events({
 *   consumers: ['worker'],
 *   dependency: 'mail',
 *   delivery: 'at-least-once',
 *   deliversWithin: '5s',
 *   survives: 'kill',
 *   client: { publish: ({ key, input, post }) => post('/orders', { customer: key, id: input }) },
 * });
 */
export const events = (options: WithProgram<EventsOptions>): Contract => contractOf(definition, options);

/**
 * A queue that starts empty. This is another name for `events`, and has the same options and patterns.
 *
 * @example
 * queue({
 *   survives: 'power-loss',
 *   delivery: 'at-least-once',
 *   deliversWithin: '100ms',
 *   client: {
 *     publish: ({ text, post }) => post('/events', { value: text }),
 *     take: ({ post }) => post('/take'),
 *   },
 * });
 */
export const queue = (options: WithProgram<EventsOptions>): Contract => contractOf(definition, options, 'queue');

const listOfIds: FunctionRule = {
  isRead: true,
  isOptional: true,
  returns: z
    .array(z.unknown())
    .transform((items) => items.flatMap((item) => namesIn('event', JSON.stringify(item))))
    .describe('a list of event IDs, or of rows that contain them'),
};

const takenEvent = z
  .string()
  .transform((text) => (namesIn('event', text)[0] === text ? text : unpadded(text)))
  .nullable()
  .describe('the ID or the text of an event, or null');

export const definition: ContractDefinition<Promises> = {
  mechanism: 'events',
  promises,
  costs: { probes: ['effects', 'deadLetters', 'committed', 'poison'] },
  operations: {
    publish: { extras: (input) => ({ text: padded(String(input)) }) },
    take: { isOptional: true, returns: takenEvent },
    effects: listOfIds,
    deadLetters: listOfIds,
    committed: listOfIds,
    poison: { isOptional: true },
  },
  hooks: { replay: {}, compact: {} },
  timeout: () => seconds(3),
  validate,
  model,
  recover: (controls, given) => (given.has('take') ? recoverQueue : recover)(controls, given),
  store,
  patterns: [
    { ...cards.eventLoss, symptoms: ['lost-event'], scenarios: eventLoss },
    { ...cards.duplication, symptoms: ['duplicate-effect'], scenarios: [acknowledgementLost] },
    { ...cards.reordering, symptoms: ['reordered-events'], scenarios: [eventDelayed] },
    generatedPattern('events', generated),
  ],
  skeleton: {
    fields: `stubs: { sink: { as: 'sink' } }, // a host that the consumer calls with each event's ID
implements: events({
  consumers: ['n1'], // the nodes or services that handle the events
  dependency: 'sink',
  delivery: 'at-least-once', // or 'at-most-once' or 'exactly-once'
  deliversWithin: '5s', // including a redelivery
  survives: 'kill', // or 'power-loss', or 'nothing'
  // failsOver: true, // if the broker is replicated
  // ordered: true,
  // skipsPoison: true,
  client: {
    publish: ({ key, input, post }) => post('/events', { key, id: input }),
    // effects: ({ get }) => get('/handled'), // if the effect is not the call to the stub
    // deadLetters: ({ get }) => get('/failed'),
  },
  // hooks: { replay: ({ post }) => post('/replay') },
}),`,
  },
};

const oneNode: Need<unknown> = { text: 'a service with one node', isMet: ({ service }) => service.nodes.length === 1 };

function validate(given: Given<Promises>, functionName = 'events'): void {
  requireNeeds<Promises>(functionName, given, {
    ...failoverNeeds,
    repairsTornWrites: [survivesPowerLoss],
    compact: [survivesKill, oneNode],
  });
  if (given.has('take')) validateQueue(given, functionName);
  else validateConsumers(given, functionName);
}

function validateQueue({ promises: promised, has }: Given<Promises>, functionName: string): void {
  const [other] = [
    ...(['consumers', 'dependency', 'skipsPoison', 'rebuilds'] as const).filter((name) => promised[name]),
    ...['effects', 'deadLetters', 'committed', 'poison', 'replay'].filter(has),
  ];
  if (other !== undefined)
    throw mistake(
      `\`${functionName}\` cannot use \`${other}\` with \`take\`, which makes the client the only consumer.`,
      'Remove one of them.',
    );
}

function validateConsumers({ promises: promised, service, has }: Given<Promises>, functionName: string): void {
  const { consumers, dependency, delivery, skipsPoison, rebuilds, survives } = promised;
  if (consumers === undefined)
    throw mistake(
      `\`${functionName}\` needs the promise \`consumers\`.`,
      `Give ${promises.shape.consumers.unwrap().description}, or add the operation \`take\` if the client is the consumer.`,
    );
  nodesNamed(service, 'consumers', consumers);
  if (dependency !== undefined) stubsOf(service, 'dependency', dependency);
  else if (!has('effects'))
    throw mistake(
      `\`${functionName}\` cannot see what the consumers do.`,
      'Name the stub that they call in `dependency`, or add the operation `effects`.',
    );
  const isUsed = { skipsPoison, rebuilds, poison: has('poison'), committed: has('committed'), replay: has('replay') };
  const conditions = [
    ['skipsPoison', dependency !== undefined || has('poison'), '`dependency` or the operation `poison`'],
    ['poison', skipsPoison, '`skipsPoison`'],
    ['rebuilds', has('effects'), 'the operation `effects`'],
    ['committed', survives !== 'nothing', "`survives: 'kill'`"],
    ...(['skipsPoison', 'rebuilds', 'committed', 'replay'] as const).map(
      (name) => [name, delivery !== 'at-most-once', "`delivery: 'at-least-once'`"] as const,
    ),
  ] as const;
  const [name, , needed] = conditions.find(([used, isMet]) => isUsed[used] && !isMet) ?? [];
  if (name !== undefined)
    throw mistake(`\`${functionName}\` cannot use \`${name}\` without ${needed}.`, `Add that, or remove \`${name}\`.`);
}
