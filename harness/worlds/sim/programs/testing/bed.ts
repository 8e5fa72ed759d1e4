/**
 * A test bed for programs: a simulation without a workload or a history. Times are simulated milliseconds.
 *
 * @example
 * const bed = createBed({ seed: 1 });
 * bed.add('server', server);
 * bed.add('client', client);
 * await bed.runUntil(() => bed.exits.length > 0);
 * expect(bed.printed('client')).toEqual(['pong']);
 * await bed.close();
 */
import type { NodeId } from '#harness/core/model/types';
import { assert } from '#harness/core/util/errors';
import { eventCode } from '../../fingerprint.ts';
import type { ProgramHost } from '../host.ts';
import { createKernel, type HostSettings, type KernelOptions } from '../kernel.ts';
import type { Machine, Program } from '../machine.ts';
import type { OutputStream } from '../output.ts';

export interface PrintedLine {
  readonly atMs: number;
  readonly node: NodeId;
  readonly stream: OutputStream;
  readonly text: string;
}

/** A process that ended by itself. */
export interface Exit {
  readonly atMs: number;
  readonly node: NodeId;
  readonly status: number | string;
  readonly error?: unknown;
}

export type Bed = ReturnType<typeof createBed>;

const maxHosts = 16;

export function createBed({ limits, ...options }: Partial<KernelOptions> & Pick<HostSettings, 'limits'> = {}) {
  const kernel = createKernel({ seed: 1, ...options }, maxHosts);
  const { scheduler, internet, loop } = kernel;
  const lines: PrintedLine[] = [];
  const exits: Exit[] = [];
  const substitutions = new Set<string>();
  const gaps = new Set<string>();
  const sparedReads: string[] = [];
  const crashSignals: number[] = [];
  const nowMs = (): number => scheduler.now / 1e6;
  const host = (id: NodeId): ProgramHost => {
    const found = internet.hosts.find((each) => each.id === id);
    assert(found !== undefined, `the bed has no program named ${id}`);
    return found;
  };
  const runAtMost = async (ms: number, condition: () => boolean): Promise<void> => {
    let isOver = false;
    const end = (): void => {
      isOver = true;
    };
    scheduler.at(scheduler.now + Math.round(ms * 1e6), end, undefined);
    await loop.run(() => isOver || condition());
  };
  const cutOneWay = (from: NodeId, to: NodeId): (() => void) => {
    internet.network.cut(host(from).index, host(to).index);
    return () => internet.network.uncut(host(from).index, host(to).index);
  };

  return {
    kernel,
    lines: lines as readonly PrintedLine[],
    exits: exits as readonly Exit[],
    substitutions: substitutions as ReadonlySet<string>,
    gaps: gaps as ReadonlySet<string>,
    sparedReads: sparedReads as readonly string[],
    /** Of the processes that have crashed while their node lived on. */
    crashSignals: crashSignals as readonly number[],
    nowMs,
    /** For its `disk`, `clock` and `address`. */
    host,
    /** Adds a machine and starts its program. Nothing restarts a process that exits. */
    add(id: NodeId, program: Program, aliases: readonly string[] = []): void {
      const observer = {
        printed(stream: OutputStream, text: string) {
          kernel.journal.note(eventCode.note, host(id), `printed ${text}`);
          lines.push({ atMs: nowMs(), node: id, stream, text });
        },
        substituted: (text: string) => void substitutions.add(text),
        lacked: (what: string) => void gaps.add(what),
        readSpared: (path: string) => void sparedReads.push(path),
        processCrashed: (_: string, signal: number) => void crashSignals.push(signal),
        exited(status: number | string, error: unknown) {
          exits.push({ atMs: nowMs(), node: id, status, ...(error === undefined ? {} : { error }) });
        },
      };
      kernel.addHost({ id, program, aliases, observer, limits }).restart();
    },
    run: (ms: number): Promise<void> => runAtMost(ms, () => false),
    /** Rejects, and quotes the output, if the condition does not hold in time. */
    async runUntil(condition: () => boolean, timeoutMs = 60_000): Promise<void> {
      await runAtMost(timeoutMs, condition);
      if (condition()) return;
      const output = lines.slice(-20).map(({ node, text }) => `\n${node}: ${text}`);
      throw new Error(`the condition did not hold within ${timeoutMs} simulated ms${output.join('')}`);
    },
    /** Schedules an action, such as a fault, outside any process. */
    at: (ms: number, action: () => void): void => scheduler.at(Math.round(ms * 1e6), action, undefined),
    /** The lines of one node, or of all. */
    printed: (id?: NodeId): string[] => lines.filter(({ node }) => node === (id ?? node)).map(({ text }) => text),
    kill: (id: NodeId): void => void host(id).holdDown('killed'),
    powerCut: (id: NodeId): void => void host(id).holdDown('power-cut'),
    /** Starts a new process after `kill`, `powerCut` or an exit. Kills a running one first. */
    restart(id: NodeId): void {
      if (!host(id).heldDown()) host(id).holdDown('killed');
      while (host(id).heldDown()) host(id).releaseDown();
    },
    signal: (id: NodeId, name: string): void => host(id).signal(name),
    pause: (id: NodeId): void => host(id).pause(),
    resume: (id: NodeId): void => host(id).resume(),
    /** Drops the packets from one node to another. Returns a function that heals the link. */
    cutOneWay,
    /** Drops the packets in both directions. Returns a function that heals the link. */
    cut(one: NodeId, other: NodeId): () => void {
      const heals = [cutOneWay(one, other), cutOneWay(other, one)];
      return () => {
        for (const heal of heals) heal();
      };
    },
    /** Covers every byte received, every timer, every start and exit, and here also every printed line. */
    hash: kernel.fingerprint.hex,
    close: kernel.close,
  };
}

/** A program that is written directly against `Machine`. `main` is its first event. An uncaught error ends it with code 1. */
export const scripted = (main: (machine: Machine) => void): Program => ({
  description: 'a test script',
  start(machine) {
    machine.after(0, () => main(machine));
    return {
      usesMicrotasks: true,
      enter: (event) => event(),
      uncaught: (error) => machine.exit(1, error),
      signal: (name) => machine.exit(name),
      dispose() {},
    };
  },
});
