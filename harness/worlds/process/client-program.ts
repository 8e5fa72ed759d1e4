/**
 * Clients written in any language, so that the production driver is part of the test. The program reads operations as JSON
 * lines from standard input and writes completions to standard output.
 *
 * By default each client has its own process, so the program can be sequential. When a client is retired after an `info`,
 * the next one reuses its process if possible, which avoids a slow start.
 */
import { randomBytes } from 'node:crypto';
import { closeSync, mkdtempSync, openSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { ClientFactory, Connection } from '../../core/model/target.ts';
import type { Completion, NodeId } from '../../core/model/types.ts';
import { type ClientProcess, startClientProcess } from './client-process.ts';
import { startWatchdog } from './watchdog.ts';

export interface ClientProgramOptions {
  /** Uses one process for all clients. It gets their operations concurrently, each with a `client` field. Default: false. */
  readonly shared?: boolean;
  /** The container port to connect to. Default: the first port that the node publishes. */
  readonly port?: number;
  /** Returns the `host:port` of a node that is not one of the run's containers. Default: the container's address. */
  readonly address?: (node: NodeId) => string;
  /** How long to wait for a response before the operation becomes `info`, in ms. Default: 5,000. */
  readonly timeoutMs?: number;
  /** The program's working directory. Default: the current one. */
  readonly folder?: string;
  /** A file to append the program's standard error to. Default: none; the last lines are shown if the program fails. */
  readonly log?: string;
}

/**
 * Creates clients that delegate to an external program.
 *
 * @param command the program and its arguments, which are not passed through a shell
 * @example clients: { register: clientProgram(['python3', 'client.py']) }
 */
export function clientProgram(
  command: readonly [program: string, ...args: string[]],
  options: ClientProgramOptions = {},
): ClientFactory {
  const { port, timeoutMs = 5000 } = options;
  const processes = createProcesses(command, options);
  let clients = 0;

  return (connection, variant) => {
    const client = ++clients;
    const child = processes.acquire();
    let sentState = '';
    let closed = false;
    /** Sends `open` before the first operation, and again if a node has stopped, started or moved. */
    const sendOpen = (): void => {
      const addresses = addressesOf(connection, options.address, port);
      const { nodes, stack } = connection;
      const state = JSON.stringify([addresses, nodes.map((node) => [stack?.isDown?.(node), stack?.startsOf?.(node)])]);
      if (state === sentState) return;
      sentState = state;
      child.send({ type: 'open', client, node: connection.node, addresses, variant });
    };
    return {
      invoke({ action, key, input, node = connection.node }, done) {
        sendOpen();
        // A failure of the program rejects this promise, like an async `invoke` that throws.
        return new Promise<void>((resolve, reject) => {
          let completed = false;
          const complete = (completion: Completion): void => {
            if (completed) return;
            completed = true;
            resolve();
            done(completion);
          };
          const abandon = child.invoke({ client, node, action, key: key ?? null, input }, complete, reject);
          const limitMs = child.hasResponded() ? timeoutMs : Math.max(timeoutMs, startTimeoutMs);
          connection.after(limitMs * 1e6, () => {
            if (completed) return;
            abandon();
            complete({
              type: 'info',
              error: `the client program gave no answer within ${limitMs} ms`,
              kind: 'timeout',
            });
          });
        });
      },
      close() {
        if (closed) return;
        closed = true;
        child.send({ type: 'close', client });
        processes.release(child);
      },
    };
  };
}

function addressesOf(
  { nodes, address, stack }: Connection,
  given: ClientProgramOptions['address'],
  port: number | undefined,
): Readonly<Record<NodeId, string>> {
  const ofContainer = (node: NodeId): string => stack?.addressForProgram?.(address(node, port)) ?? address(node, port);
  return Object.fromEntries(nodes.map((node) => [node, (given ?? ofContainer)(node)]));
}

/** The timeout for a process's first response. A JVM on a busy host takes seconds to start. */
const startTimeoutMs = 30_000;
/** How long processes stay alive without clients, because the next client may be about to open. */
const lingerMs = 100;
/** How long a process may take to exit before it is killed. */
const exitTimeoutMs = 1000;

interface Processes {
  acquire(): ClientProcess;
  release(child: ClientProcess): void;
}

/** Starts processes on demand, and stops them all when the last client has closed. */
function createProcesses(
  command: readonly [program: string, ...args: string[]],
  { shared = false, folder = '.', log }: ClientProgramOptions,
): Processes {
  let session: ReturnType<typeof open> | undefined;
  let clients = 0;

  const open = () => {
    const mark = randomBytes(8).toString('hex');
    const temporary = mkdtempSync(join(tmpdir(), 'pitchpole-client-'));
    const file = log === undefined ? join(temporary, 'log') : resolve(log);
    return {
      mark,
      log: { file, descriptor: openSync(file, 'a') },
      watchdog: startWatchdog(mark, temporary),
      all: new Set<ClientProcess>(),
      idle: [] as ClientProcess[],
    };
  };
  const end = async ({ all, watchdog, log }: ReturnType<typeof open>): Promise<void> => {
    for (const child of all) child.finish();
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise((resolve) => {
      timer = setTimeout(resolve, exitTimeoutMs);
    });
    await Promise.race([Promise.all([...all].map(({ ended }) => ended)), timeout]);
    clearTimeout(timer);
    // The watchdog kills any remaining processes and their descendants.
    await watchdog.finish();
    closeSync(log.descriptor);
  };

  return {
    acquire() {
      clients++;
      session ??= open();
      const { idle, all, mark, log, watchdog } = session;
      const [common] = shared ? all : [];
      const child =
        common ?? idle.pop() ?? startClientProcess({ command, folder: resolve(folder), log, mark, watchdog });
      all.add(child);
      return child;
    },
    release(child) {
      clients--;
      if (!shared && child.isReusable()) session?.idle.push(child);
      else if (!shared) {
        child.kill();
        session?.all.delete(child);
      }
      if (clients > 0) return;
      setTimeout(() => {
        if (clients > 0 || session === undefined) return;
        void end(session);
        session = undefined;
      }, lingerMs);
    },
  };
}
