/**
 * Work that is done several at a time, in lanes. Whoever is done with one piece goes on with the next of its kind, so that
 * different kinds are under way together: threads then stay with the code that is compiled for them (`pool.ts`).
 */

/** One piece in each lane at a time. The first error stops the others from beginning, and is thrown when those under way ended. */
export async function inLanes<T>(
  pieces: readonly T[],
  lanes: number,
  kindOf: (piece: T) => unknown,
  work: (piece: T) => Promise<void>,
): Promise<void> {
  const queue = [...pieces];
  /** Of each lane, what it does now or did last. */
  const kinds: unknown[] = [];
  const next = (lane: number): T | undefined => {
    const own = queue.findIndex((piece) => kindOf(piece) === kinds[lane]);
    const place = own >= 0 ? own : queue.findIndex((piece) => !kinds.includes(kindOf(piece)));
    const [piece] = queue.splice(Math.max(0, place), 1);
    if (piece !== undefined) kinds[lane] = kindOf(piece);
    return piece;
  };
  await pulling(lanes, next, work);
}

async function pulling<T>(
  lanes: number,
  next: (lane: number) => T | undefined,
  work: (piece: T) => Promise<void>,
): Promise<void> {
  const failures: unknown[] = [];
  const pull = async (lane: number): Promise<void> => {
    for (let piece = next(lane); piece !== undefined && failures.length === 0; piece = next(lane)) {
      try {
        await work(piece);
      } catch (error) {
        failures.push(error);
      }
    }
  };
  await Promise.all(Array.from({ length: lanes }, (_, lane) => pull(lane)));
  if (failures.length > 0) throw failures[0];
}

/** In their order, but heavy ones only in the first lane. That begins with them, so that the others do the light ones meanwhile. */
export async function inLanesByWeight<T>(
  items: readonly T[],
  lanes: number,
  isHeavy: (item: T) => boolean,
  work: (item: T) => Promise<void>,
): Promise<void> {
  const heavy = lanes > 1 ? items.filter(isHeavy) : [];
  const light = items.filter((item) => !heavy.includes(item));
  await pulling(lanes, (lane) => (lane === 0 ? heavy.shift() : undefined) ?? light.shift(), work);
}
