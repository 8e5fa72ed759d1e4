/** Tells whether a store listens. Reading a whole table of sockets takes milliseconds, which would be much of a try. */
import { openSync, readFileSync, readSync } from 'node:fs';
import { unless, using } from '../files/confined.ts';
import { listenersIn } from '../network/connections.ts';

const families = ['', '6'];
/** A row whose state is not LISTEN. */
const connectionRow = /^ *\d+: \S+ \S+ (?!0A)\w\w /m;

/** Call it while the command does not run. @param pid any process of the container */
export function createPortCheck(pid: number): (port: number) => boolean {
  function socketsOf(family: string): number {
    const counts = unless(['ENOENT'], () => readFileSync(`/proc/${pid}/net/sockstat${family}`, 'utf8'));
    return counts === undefined ? 0 : Number(/^TCP6?: inuse (\d+)/m.exec(counts)?.[1]);
  }
  const idle = families.map(socketsOf);
  return (port) =>
    families
      .filter((family, position) => socketsOf(family) !== idle[position])
      .flatMap((family) => listenersIn(using(openSync(`/proc/${pid}/net/tcp${family}`, 'r'), readListeners)))
      .some((open) => open.port === port && !open.local);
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
