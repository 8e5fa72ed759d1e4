/** The `batch` target and its failure pattern: one item's failure affects its whole batch. */

import { crashes } from '#checkers/availability/crashes';
import type { FaultRule, Scenario } from '#harness/core/model/target';
import type { Completion, Invocation, Json } from '#harness/core/model/types';
import { cards } from '#workloads/contracts/batch/cards';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { askOnce, listIn } from '../parts/clients.ts';
import { field } from '../parts/fields.ts';
import { readLog } from '../parts/request-log.ts';
import { often, usual, within } from '../parts/scenario.ts';
import { patienceFor } from '../parts/slow-motion.ts';
import { batchNode, reference } from './batch.ts';
import { outcomes } from './checkers/outcomes.ts';
import { improvement } from './claims.ts';
import { controls } from './patterns/controls.ts';
import { itemDelivery } from './patterns/delivery.ts';
import { items } from './workloads/items.ts';

const scenario = (...faults: readonly FaultRule[]): Scenario => ({
  ...usual,
  workload: 'items',
  concurrency: 40,
  rate: 200,
  faults,
  checkers: [crashes()],
});

const affectsAll = definePattern({
  ...cards.affectsAll,
  claims: [improvement],
  worlds: ['sim', 'docker'],
  controls,
  flaws: [
    defineFlaw({
      name: 'one-for-all',
      about: 'one bad item fails every item in its batch',
      switches: { halvesRefused: false },
      expect: ['innocent-refused'],
      scenario: scenario(),
    }),
    defineFlaw({
      name: 'ack-before-flush',
      about: 'an item is acknowledged when it is buffered, so a front-end crash loses it',
      switches: { storesBeforeAck: false },
      expect: ['lost-item'],
      scenario: scenario(often('kill', { role: 'front' })),
    }),
    defineFlaw({
      name: 'new-name-each-time',
      about: 'a batch whose response was lost is retried under a new name and stored twice',
      switches: { namesBatches: false },
      expect: ['stored-twice'],
      scenario: scenario(often('loss', { target: 'all', share: 0.3 }), often('power', { role: 'store' })),
      // TCP retransmits lost packets, so in containers delay the response instead.
      inDocker: { faults: [often('pause', { role: 'store' }, within(500, 900))] },
    }),
  ],
});

function completion(body: Json, { action }: Invocation): Completion {
  if (action === 'stored') return { type: 'ok', output: listIn(body, 'items') };
  if (action === readLog.action) return { type: 'ok', output: { log: listIn(body, 'log') } };
  if (field(body, 'stored') === true) return { type: 'ok', output: null };
  const error = field(body, 'error');
  return error === null ? { type: 'info', error: String(field(body, 'lost')) } : { type: 'fail', error: String(error) };
}

export const batch = defineTarget({
  name: 'batch',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P16',
  worlds: ['sim', 'docker'],
  roles: () => ({ f1: 'front', f2: 'front', s1: 'store' }),
  defaultNodes: 3,
  reference,
  node: batchNode,
  clients: {
    items: (connection, settings) => askOnce({ completion, ...patienceFor(settings) })(connection, settings),
  },
  workloads: [items],
  checkers: { outcomes },
  patterns: [affectsAll, itemDelivery],
});
