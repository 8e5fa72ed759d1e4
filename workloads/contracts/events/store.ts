/** A queue under `crash-states`. Either the client takes its events, or it has a consumer of its own. */
import type { StoreClient, StoreWork } from '#harness/service/contracts/store';
import type { Given, StorePlan } from '../parts/definition.ts';
import { createNames } from '../parts/dependency/keys.ts';
import { accepting202 } from '../parts/pipeline.ts';
import { keepsDelivery } from './model.ts';
import type { Promises } from './options.ts';
import { ledgerOf, setupOf } from './rules/ledger.ts';
import { owedEvents, takes } from './rules/takes.ts';

export function store(given: Given<Promises>): StorePlan {
  const { promises, has } = given;
  const common = {
    promises,
    adapt: accepting202('publish'),
    showsWithin: promises.deliversWithin,
    add: publish,
    ...(has('compact') && { compact }),
  };
  if (has('take')) return { ...common, rules: [takes(promises)], remove: take, look: take, readAll: takeAll };

  async function look({ succeed }: StoreClient): Promise<void> {
    for (const action of ['effects', 'deadLetters', 'committed'].filter(has))
      await succeed(() => ({ action, input: null }));
  }
  const catchUp: StoreWork = (client) =>
    client.until(async () => {
      await look(client);
      const { missing, phantoms } = ledgerOf(client.soFar(), setupOf(given));
      const [open] = promises.delivery === 'at-most-once' ? [] : [...missing, ...phantoms];
      return open && `${open.input} has not been handled`;
    });
  // The tracer slows the consumer down, so its delays are not checked.
  return { ...common, rules: [keepsDelivery(setupOf(given))], look, readAll: catchUp };
}

const publish: StoreWork = ({ succeed, newNumber }) =>
  succeed(() => ({ action: 'publish', key: 'k1', input: createNames('event', newNumber() - 1)() }));

const compact: StoreWork = ({ until, hook }) => until(() => hook({ action: 'compact', input: null }));

const take = ({ succeed }: StoreClient) => succeed(() => ({ action: 'take', input: null }));

/** More than a history has events. */
const takesInARow = 100;

const takeAll: StoreWork = (client) =>
  client.until(async () => {
    for (let count = 0; count < takesInARow; count++) {
      const { completion } = await take(client);
      if (completion.output !== null) continue;
      const [owed] = owedEvents(client.soFar());
      return owed && `\`take\` has not returned ${owed.input}`;
    }
    return '`take` has not emptied the queue';
  });
