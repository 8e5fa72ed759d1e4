/** Rewinds what stubs remember: their logs, idempotency keys and IDs. The variables of a user's routes are out of reach. */
import type { StubMemory } from '#harness/core/model/stack/stub';
import type { Provider } from '../providers.ts';
import type { Rewinder } from '../rewind.ts';
import { counterMarks } from './counters.ts';

export function rewindStubs(memory: StubMemory, providers: readonly Provider[]): Rewinder {
  const ids = { name: 'id', table: '', step: 1n, limit: BigInt(Number.MAX_SAFE_INTEGER) };
  const markIds = counterMarks({
    read: async () => [{ ...ids, next: BigInt(memory.nextId) }],
    async write([counter]) {
      memory.nextId = Number(counter?.next);
    },
  });
  return {
    unrewound: () => ["any variables that the stubs' routes keep outside their `log`"],
    async mark() {
      const restoreLogs = memory.mark();
      const restoreIds = await markIds();
      return async ({ counters }) => {
        restoreLogs();
        for (const provider of providers) provider.reread();
        await restoreIds(counters, new Set());
      };
    },
  };
}
