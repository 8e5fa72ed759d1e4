/**
 * The dependency of callers that retry. Each call has an effect, which is durable before it is answered, together with the call's key;
 * so even after a crash it knows what it has done. Its answers say how often they have been performed.
 */

import type { Environment, Node } from '../../../harness/core/model/node.ts';
import type { JsonObject } from '../../../harness/core/model/types.ts';
import { countedDisk } from '../parts/counted-disk.ts';
import { createDependency } from '../parts/dependency.ts';
import { field } from '../parts/fields.ts';
import { type Journal, openJournal } from '../parts/journal.ts';
import type { Settings } from './retry.ts';

export function createService(environment: Environment, { serviceMs, workers, honoursKeys }: Settings): Node {
  const effects = new Map<string, number>();
  const underWay = new Set<string>();
  let journal: Journal | undefined;

  /** Of all keys together. */
  let performed = 0;

  const perform = (key: string): void => {
    effects.set(key, (effects.get(key) ?? 0) + 1);
    performed++;
  };
  const dependency = createDependency(environment, {
    prefix: 'retry_dependency',
    ...{ serviceMs, workers },
    perform(body, done) {
      const key = String(field(body, 'key'));
      const before = effects.get(key);
      if (honoursKeys && before !== undefined) {
        done({ effects: before });
        return;
      }
      // The attempt before this one is being written, and will be answered; the caller asks again if that is lost.
      if (journal === undefined || (honoursKeys && underWay.has(key))) return;
      underWay.add(key);
      journal.append({ key }, () => {
        underWay.delete(key);
        perform(key);
        const times = effects.get(key) ?? 0;
        if (times > 1) environment.metrics.add('retry_dependency_repeated_total');
        done({ effects: times });
      });
    },
  });
  return {
    ...dependency,
    inspect: () => ({ ...(dependency.inspect() as JsonObject), performed, keys: effects.size }),
    start() {
      const opened = openJournal(countedDisk(environment), 'effects', () => {
        journal = opened.journal;
      });
      for (const record of opened.records) perform(String(field(record, 'key')));
    },
  };
}
