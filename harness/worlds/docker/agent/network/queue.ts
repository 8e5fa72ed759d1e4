/**
 * Delays, reorders, throttles and holds packets without the kernel's traffic control, which many kernels lack. NFQUEUE
 * passes a node's packets to a small daemon, which releases each when it is due.
 *
 * It fails open: the rule uses `--queue-bypass`, so if the daemon dies, the fault ends and the network keeps working.
 */
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { perlProgram } from '../perl.ts';

/** How the daemon treats the packets to or from one address. Times are in seconds. */
interface Treatment {
  readonly direction: 'to' | 'from';
  readonly address: string;
  /** Each packet is delayed by mean ± jitter (uniform). Order is preserved, because TCP treats reordering as loss. */
  readonly mean: number;
  readonly jitter: number;
  /** This share of packets is delayed by an extra `by`, which reorders them. */
  readonly share: number;
  readonly by: number;
  /**
   * Bytes per second, or 0 for no limit. Addresses with the same limit share it. Packets that would wait more than 1 s are
   * dropped, as by a full buffer.
   */
  readonly rate: number;
  /** Packets are held until this is false. */
  readonly isHeld: boolean;
}

/** Other packets pass at once. */
export type QueuePolicy = readonly Treatment[];

/** Queue numbers are per network namespace. */
export const queueNumber = 7;

export interface QueueDaemon {
  /** Sets the policy. Returns the number of held packets that this released. */
  handle(policy: QueuePolicy): Promise<number>;
  /** Releases the held packets from the address that arrived within this many seconds of the oldest. Returns their number. */
  release(address: string, span: number): Promise<number>;
  /** Releases all packets in order and exits. Returns the number of held packets. */
  stop(): Promise<number>;
}

/** Resolves when the daemon accepts packets. Install the rule only after that. */
export async function startQueue(
  namespace: readonly string[],
  policy: QueuePolicy,
  number = queueNumber,
): Promise<QueueDaemon> {
  const [program = 'nsenter', ...args] = namespace;
  const daemon = execa(program, [...args, 'perl', ...perlProgram('queue'), String(number)], {
    stdin: 'pipe',
    stdout: 'pipe',
    reject: false,
    buffer: { stdout: false },
  });
  const exited = daemon.then(
    ({ stderr, shortMessage }) => stderr?.split('\n')[0] || shortMessage || 'the queue daemon exited',
  );
  const pending: ((released: number) => void)[] = [];
  createInterface({ input: daemon.stdout }).on('line', (line) => pending.shift()?.(Number(line)));
  daemon.stdin.on('error', () => {});
  const nextResponse = (): Promise<number> =>
    new Promise((resolve, reject) => {
      pending.push(resolve);
      void exited.then((why) => reject(new Error(why)));
    });
  const command = (...words: readonly (string | number)[]): Promise<number> => {
    const response = nextResponse();
    daemon.stdin.write(`${words.join(' ')}\n`);
    return response;
  };
  const handle = (treatments: QueuePolicy): Promise<number> => command('policy', ...treatments.flatMap(fieldsOf));
  await handle(policy);
  return {
    handle,
    release: (address, span) => command('release', `from:${address}`, span),
    async stop() {
      // The daemon exits when its stdin closes, which also happens if the agent dies.
      const released = nextResponse().catch(() => 0);
      daemon.stdin.end();
      await exited;
      return released;
    },
  };
}

function fieldsOf({ direction, address, isHeld, mean, jitter, share, by, rate }: Treatment): (string | number)[] {
  return [`${direction}:${address}`, Number(isHeld), mean, jitter, share, by, rate];
}
