/** The database behind the cache: slow, and with room for a few queries at a time. It says when many ask it for the same. */

import type { Environment, Node } from '../../../harness/core/model/node.ts';
import type { Json, JsonObject } from '../../../harness/core/model/types.ts';
import { countedDisk } from '../parts/counted-disk.ts';
import { field, numberField } from '../parts/fields.ts';
import { type Journal, openJournal } from '../parts/journal.ts';
import { createService } from '../parts/service.ts';
import type { Settings } from './settings.ts';

export function createStore(environment: Environment, { loadMs, workers }: Settings): Node {
  const { network, metrics } = environment;
  const service = createService(environment, { workers });
  const values = new Map<string, Json>();
  const loading = new Map<string, number>();
  let journal: Journal | undefined;
  let latencyMs = 0;
  let underWay = 0;
  const saved = new Set<string>();

  const keep = (record: Json): void => void values.set(String(field(record, 'key')), field(record, 'value'));
  const query = (done: () => void): void => void service.submit((loadMs + latencyMs) * 1e6, done);
  return {
    start() {
      const opened = openJournal(countedDisk(environment), 'values', () => {
        journal = opened.journal;
      });
      for (const record of opened.records) keep(record);
    },
    onMessage(from, body) {
      const [type, key, id] = [field(body, 'type'), String(field(body, 'key')), numberField(body, 'id', 0)];
      const answer = (said: Json): void => network.send(from, { type: 'answer', id, answer: said });
      if (type === 'save') {
        // The network may bring it twice, and by then another write may have come after it.
        if (saved.has(`${from} ${id}`)) return;
        saved.add(`${from} ${id}`);
        const record = { key, value: field(body, 'value') };
        journal?.append(record, () => {
          keep(record);
          answer({});
        });
        return;
      }
      // A query sees what was there when it began.
      if (type === 'load-all') {
        const keys = field(body, 'keys');
        const all = (Array.isArray(keys) ? keys : []).map((each) => [String(each), values.get(String(each)) ?? null]);
        environment.note('load-all', { keys: all.length });
        query(() => answer({ values: Object.fromEntries(all) as JsonObject }));
        return;
      }
      const value = values.get(key) ?? null;
      const same = (loading.get(key) ?? 0) + 1;
      loading.set(key, same);
      metrics.add('cache_store_loads_total');
      underWay++;
      environment.note('load', { key, id, same, all: underWay });
      query(() => {
        environment.note('loaded', { key, id });
        underWay--;
        loading.set(key, (loading.get(key) ?? 1) - 1);
        answer({ value });
      });
      metrics.set('cache_store_queue_length', service.waiting());
    },
    onRequest: (_, reply) => reply({ outcome: 'error' }),
    inspect: () => ({ role: 'store', values: values.size, waiting: service.waiting() }),
    control(body) {
      // Commands that are for caches and fronts change nothing here.
      if (field(body, 'change') === null) latencyMs = numberField(body, 'latencyMs', 0);
      return { latencyMs, failureRate: 0 };
    },
  };
}
