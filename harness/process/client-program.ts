/**
 * Clients in any language: a program that takes operations as JSON lines on standard input and answers on standard output, so
 * that the driver which production uses is part of the test.
 *
 * Each client has a process, so that the program can do one thing after the other. A process outlives its client where it can:
 * after an operation of which nobody knows what became the next client begins in it, and no JVM has to start.
 */
import { randomBytes } from 'node:crypto';
import { closeSync, mkdtempSync, openSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { ClientFactory, Connection } from '../core/model/target.ts';
import type { Completion, NodeId } from '../core/model/types.ts';
import { type ClientProcess, startClientProcess } from './client-process.ts';
import { startWatchdog } from './watchdog.ts';

export interface ClientProgramOptions {
  /** One process for all clients: the program carries their operations at the same time, and tells them apart by `client`. */
  readonly shared?: boolean;
  /** The port of the nodes that it speaks to, as their containers know it. By default the first that they publish. */
  readonly port?: number;
  /** `host:port` of a node, where it is no container of the run. */
  readonly address?: (node: NodeId) => string;
  /** So long an answer is waited for (5000); then nobody knows what became of the operation. */
  readonly timeoutMs?: number;
  /** Where the program runs. By default where pitchpole does. */
  readonly folder?: string;
  /** A file to which its standard error is added. Without it the last lines are shown where the program fails. */
  readonly log?: string;
}

/** @param command the program and its words; no shell reads them */
export function clientProgram(
  command: readonly [program: string, ...words: string[]],
  options: ClientProgramOptions = {},
): ClientFactory {
  const { port, timeoutMs = 5000 } = options;
  const processes = createProcesses(command, options);
  let clients = 0;

  return (connection, variant) => {
    const client = ++clients;
    const running = processes.take();
    let known = '';
    let closed = false;
    /** Said again where a node came back at another address. */
    const introduce = (): void => {
      const addresses = addressesOf(connection, options.address, port);
      if (JSON.stringify(addresses) === known) return;
      known = JSON.stringify(addresses);
      running.tell({ type: 'open', client, node: connection.node, addresses, variant });
    };
    return {
      invoke({ action, key, input, node = connection.node }, done) {
        introduce();
        // The run hears of a program that failed by the promise, as of an async function that threw.
        return new Promise<void>((settled, failed) => {
          let over = false;
          const end = (completion: Completion): void => {
            if (over) return;
            over = true;
            settled();
            done(completion);
          };
          const carried = running.carry({ client, node, action, key: key ?? null, input }, end, failed);
          const patienceMs = running.answered() ? timeoutMs : Math.max(timeoutMs, startMs);
          connection.after(patienceMs * 1e6, () => {
            if (over) return;
            carried.giveUp();
            end({ type: 'info', error: `the client program gave no answer within ${patienceMs} ms` });
          });
        });
      },
      close() {
        if (closed) return;
        closed = true;
        running.tell({ type: 'close', client });
        processes.giveBack(running);
      },
    };
  };
}

const addressesOf = (
  { nodes, address }: Connection,
  given: ClientProgramOptions['address'],
  port: number | undefined,
): Readonly<Record<NodeId, string>> =>
  Object.fromEntries(nodes.map((node) => [node, given === undefined ? address(node, port) : given(node)]));

/** So long a program may take for its first answer: a JVM on a busy machine takes seconds to start. */
const startMs = 30_000;
/** A moment without any client is not yet the end of the run: the next one may be about to come. */
const lingerMs = 100;
/** So long a program may take to end by itself. */
const graceMs = 1000;

interface Processes {
  take(): ClientProcess;
  giveBack(client: ClientProcess): void;
}

/** Starts them as they are needed, and ends them when no client is left. */
function createProcesses(
  command: readonly [program: string, ...words: string[]],
  { shared = false, folder = '.', log }: ClientProgramOptions,
): Processes {
  let session: ReturnType<typeof open> | undefined;
  let taken = 0;

  const open = () => {
    const mark = randomBytes(8).toString('hex');
    const temporary = mkdtempSync(join(tmpdir(), 'pitchpole-client-'));
    const file = log === undefined ? join(temporary, 'log') : resolve(log);
    return {
      ...{ mark, log: { file, descriptor: openSync(file, 'a') }, watchdog: startWatchdog(mark, temporary) },
      all: new Set<ClientProcess>(),
      idle: [] as ClientProcess[],
    };
  };
  const end = async ({ all, watchdog, log }: ReturnType<typeof open>): Promise<void> => {
    for (const one of all) one.finish();
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise((resolve) => {
      timer = setTimeout(resolve, graceMs);
    });
    await Promise.race([Promise.all([...all].map(({ ended }) => ended)), late]);
    clearTimeout(timer);
    // It kills what is left, and what that has started.
    await watchdog.finish();
    closeSync(log.descriptor);
  };

  return {
    take() {
      taken++;
      session ??= open();
      const { idle, all, mark, log, watchdog } = session;
      const [common] = shared ? all : [];
      const taking =
        common ?? idle.pop() ?? startClientProcess({ command, folder: resolve(folder), log, mark, watchdog });
      all.add(taking);
      return taking;
    },
    giveBack(given) {
      taken--;
      if (!shared && given.usable()) session?.idle.push(given);
      else if (!shared) {
        given.kill();
        session?.all.delete(given);
      }
      if (taken > 0) return;
      setTimeout(() => {
        if (taken > 0 || session === undefined) return;
        void end(session);
        session = undefined;
      }, lingerMs);
    },
  };
}
