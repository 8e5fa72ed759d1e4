/** Tells whether a store listens. Reading a whole table of sockets takes milliseconds, which would be much of a try. */
import { openSync, readFileSync, readSync } from 'node:fs';
import { unless, using } from '../files/confined.ts';
import { listenersIn } from '../network/connections.ts';

const families = ['', '6'];
/** A row whose state is not LISTEN. */
const connectionRow = /^ *\d+: \S+ \S+ (?!0A)\w\w /m;

export interface Sockets {
  listensOn(port: number): boolean;
  /** Whether the command has left no TCP socket behind. */
  areClosed(): boolean;
}

/** Call it while the command does not run. @param pid any process of the container */
export function socketsOf(pid: number): Sockets {
  function countOf(family: string): number {
    const counts = unless(['ENOENT'], () => readFileSync(`/proc/${pid}/net/sockstat${family}`, 'utf8'));
    return counts === undefined ? 0 : Number(/^TCP6?: inuse (\d+)/m.exec(counts)?.[1]);
  }
  const idle = families.map(countOf);
  const familiesInUse = (): string[] => families.filter((family, position) => countOf(family) !== idle[position]);
  return {
    areClosed: () => familiesInUse().length === 0,
    listensOn: (port) =>
      familiesInUse()
        .flatMap((family) => listenersIn(using(openSync(`/proc/${pid}/net/tcp${family}`, 'r'), readListeners)))
        .some((open) => open.port === port && !open.local),
  };
}

/** They come first in the table. */
function readListeners(table: number): string {
  const chunk = Buffer.alloc(512);
  let text = '';
  while (!connectionRow.test(text)) {
    const length = readSync(table, chunk);
    if (length === 0) break;
    text += chunk.toString('latin1', 0, length);
  }
  return text;
}
