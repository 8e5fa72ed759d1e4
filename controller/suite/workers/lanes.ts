/**
 * Processes work in concurrent lanes. A lane prefers the next item of the same kind, so that different kinds run side by side
 * and each thread stays on code that it has already compiled (`pool.ts`).
 */

/**
 * Each lane processes one item at a time. After an error no new item starts, and the error is thrown once the running items
 * have finished.
 */
export async function inLanes<T>(
  items: readonly T[],
  lanes: number,
  kindOf: (item: T) => unknown,
  work: (item: T) => Promise<void>,
): Promise<void> {
  const queue = [...items];
  /** The kind of each lane's current or last item. */
  const kinds: unknown[] = [];
  const next = (lane: number): T | undefined => {
    const own = queue.findIndex((item) => kindOf(item) === kinds[lane]);
    const index = own >= 0 ? own : queue.findIndex((item) => !kinds.includes(kindOf(item)));
    const [item] = queue.splice(Math.max(0, index), 1);
    if (item !== undefined) kinds[lane] = kindOf(item);
    return item;
  };
  await drain(lanes, next, work);
}

async function drain<T>(
  lanes: number,
  next: (lane: number) => T | undefined,
  work: (item: T) => Promise<void>,
): Promise<void> {
  const failures: unknown[] = [];
  const pull = async (lane: number): Promise<void> => {
    for (let item = next(lane); item !== undefined && failures.length === 0; item = next(lane)) {
      try {
        await work(item);
      } catch (error) {
        failures.push(error);
      }
    }
  };
  await Promise.all(Array.from({ length: lanes }, (_, lane) => pull(lane)));
  if (failures.length > 0) throw failures[0];
}

/**
 * Processes items in order, except that only the first lane takes heavy items. It starts with them while the other lanes do
 * the light ones.
 */
export async function inLanesByWeight<T>(
  items: readonly T[],
  lanes: number,
  isHeavy: (item: T) => boolean,
  work: (item: T) => Promise<void>,
): Promise<void> {
  const heavy = lanes > 1 ? items.filter(isHeavy) : [];
  const light = items.filter((item) => !heavy.includes(item));
  await drain(lanes, (lane) => (lane === 0 ? heavy.shift() : undefined) ?? light.shift(), work);
}
