/** What each step of the indexed table has to keep to, beyond right answers: when it serves, what it writes, how tall its tree is. */

import { readSettings } from '../../../../harness/core/model/settings.ts';
import type { Json } from '../../../../harness/core/model/types.ts';
import { field } from '../../parts/fields.ts';
import { appendsOf, eachStep, protocolRules, timerOf } from '../../parts/rules.ts';
import { reference } from '../indexed-table.ts';

type Asked = { readonly action: string; readonly key: string; readonly input: Json };

export const indexRules = protocolRules(
  (variant) => readSettings(reference, variant),
  ({ settings, demand }) => {
    let processes = 0;
    return () => {
      /** What a later process finds is for the history to judge. */
      const rows = ++processes === 1 ? new Set<string>() : undefined;
      let isOpen = false;
      return eachStep<never, { readonly height: number }>((step) => {
        const { cause, answers, state } = step;
        if (!isOpen && cause.kind === 'sync' && cause.call.operation === 'sync-directory') {
          isOpen = true;
          demand(timerOf(step, 'count') !== undefined, 'the online check begins when the pages are open');
        }
        if (cause.kind !== 'request') return;
        demand(
          isOpen !== (field(answers[0]?.body ?? null, 'error') === 'starting'),
          'it refuses just until what it has found is on the disk',
        );
        if (!isOpen || rows === undefined) return;
        const { action, key, input } = cause.body as Asked;
        if (action === 'find')
          demand(
            settings.fanout ** state.height >= rows.size && (rows.size > 1 || state.height === 1),
            'the tree is as tall as its entries need',
          );
        if (action !== 'write') return;
        if (input !== null) rows.add(key);
        else if (!rows.delete(key) && rows.size > 0)
          demand(appendsOf(step) === 0, 'what changes nothing writes nothing');
      });
    };
  },
);
