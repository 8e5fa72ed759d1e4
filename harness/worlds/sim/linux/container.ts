/**
 * One start of a Linux program, with all its processes. Each event lets its kernel run until all threads wait, and answers the
 * kernel's questions in the meantime.
 */

import { constants } from 'node:os';
import { StringDecoder } from 'node:string_decoder';
import { sumBy } from 'es-toolkit';
import { seconds } from '#harness/core/model/define';
import { assert, HarnessError } from '#harness/core/util/errors';
import { StoppedCall } from '../node/fs/stopped-call.ts';
import type { Cancel, Machine, RunningProgram } from '../programs/machine.ts';
import { signalNumber } from '../programs/signals.ts';
import { asErrno, hex } from './abi.ts';
import { Call, type Reply } from './calls/call.ts';
import { startCommand } from './calls/exec.ts';
import { read, write } from './calls/read-write.ts';
import { performCall } from './calls/table.ts';
import { Breakpoints } from './coverage/breakpoints.ts';
import { Listings } from './files/listings.ts';
import { Locks } from './files/locks.ts';
import { Mappings } from './files/mappings.ts';
import { OpenFiles } from './files/open-files.ts';
import { Permits } from './files/permits.ts';
import { startWriteBack } from './files/write-back.ts';
import { Gaps } from './gaps.ts';
import { explainHalt, Halt } from './halts.ts';
import { checkProcess, HealthCheck } from './health-check.ts';
import type { LinuxHost } from './host.ts';
import { Link } from './link/link.ts';
import type { Notice } from './link/protocol.ts';
import { CallLog } from './log/call-log.ts';
import { ipNumber } from './network/addresses.ts';
import { Sockets } from './network/sockets.ts';
import { listProcesses } from './proc/listing.ts';
import { residentMemory } from './resident-memory.ts';
import type { Process, System } from './system.ts';
import { callNames } from './x86-64.ts';

/** The program runs as under `docker run --init`, so signals have their default effects. The kernel numbers the others from 8. */
const mainProcess = 7;

/**
 * How many of a million system calls switch threads, and how many stall the caller. Each start draws one rate of each.
 */
const switchRates = [0, 20_000, 200_000];
const stallRates = [0, 100, 1000];

const noDeadline = -1;
/** A dump takes a few milliseconds, unless a thread keeps its runtime waiting. */
const dumpTimeout = seconds(2);

export class Container implements RunningProgram {
  readonly usesMicrotasks = false;
  /** Is called at intervals of real time while the kernel has the turn, even if a debugger has stopped it. */
  poll: (() => void) | undefined;
  readonly system: System;
  readonly healthCheck: HealthCheck;
  readonly processes: NonNullable<RunningProgram['processes']> = {
    list: () => listProcesses(this.system),
    signal: (id, name) => {
      if (this.byId.has(id)) this.system.post('signal', [id, signalNumber(name) ?? 0]);
      return this.byId.has(id);
    },
  };
  private readonly machine: Machine;
  private readonly sockets: Sockets;
  private readonly log: CallLog | undefined;
  private readonly byId = new Map<number, Process>();
  private readonly decoders = { stdout: new StringDecoder(), stderr: new StringDecoder() };
  private readonly postRun: (value: undefined) => void;
  private readonly receive: ((text: string) => void) | undefined;
  private isRunPosted = false;
  private deadline = noDeadline;
  /** The clocks at the last event. A paused program knows nothing of the time since then. */
  private clocks = { monotonic: 0, wall: 0 };
  /** The output since `runAlone` was called. */
  private captured: string | undefined;
  private cancelTimer: Cancel | undefined;

  /** @param receive gets the standard output in place of the log. The program then has an input. */
  constructor(
    parts: Pick<System, 'machine' | 'options' | 'tree' | 'cpus'>,
    host: LinuxHost,
    receive?: (text: string) => void,
  ) {
    const { machine, options } = parts;
    this.receive = receive;
    const link = new Link(
      host,
      (notice) => this.take(notice),
      () => {
        this.poll?.();
        this.measure();
      },
    );
    const locks = new Locks();
    const files = new OpenFiles(locks);
    const post: System['post'] = (type, values, bytes) => {
      link.add(type, values, bytes);
      this.wake();
    };
    const gaps = new Gaps(machine, options.ignoredGaps ?? []);
    this.machine = machine;
    this.system = {
      ...parts,
      link,
      locks,
      permits: new Permits(link, machine, locks),
      listings: new Listings(link, parts.tree),
      files,
      mappings: new Mappings(files),
      processes: this.byId,
      gaps,
      masksCpu: host.masksCpu,
      breakpoints: options.codeWatch && new Breakpoints(link, options.codeWatch),
      post,
    };
    this.healthCheck = new HealthCheck(this.system, (command) => this.start(checkProcess, command));
    this.sockets = new Sockets(this.system);
    this.log = options.logCall && new CallLog(link, options.logCall);
    this.postRun = machine.event(() => this.run());
    this.enter(() => this.boot());
  }

  enter(event: () => void): void {
    try {
      event();
    } catch (error) {
      throw error instanceof Halt ? explainHalt(this.machine.id, error) : error;
    }
  }

  signal(name: string): void {
    const number = signalNumber(name);
    if (number !== undefined) this.system.post('signal', [mainProcess, number]);
    else this.machine.refuse(unknownSignal(this.machine.id, name));
  }

  input(text: string): void {
    if (this.machine.isAlive()) this.system.post('input', [], Buffer.from(text));
  }

  dispose(): void {
    this.log?.close();
    this.system.breakpoints?.report();
    this.system.link.close();
    this.system.files.releaseAll();
  }

  /**
   * Signals a process, and lets only that one run, while the rest of the simulation is stopped. The run must not go on afterwards.
   * Returns the output up to its exit, or up to a match of `end`.
   */
  runAlone(id: number, signal: number, end?: RegExp): string {
    const { monotonic: start, wall } = this.clocks;
    this.captured = '';
    this.system.link.add('isolate', [id, signal]);
    let time: number | undefined = start;
    while (time !== undefined && time !== noDeadline && time < start + dumpTimeout) {
      time = this.runAt(time, wall + time - start);
      if (!this.byId.has(id) || end?.test(this.captured)) break;
    }
    return this.captured;
  }

  private boot(): void {
    const { machine, link, options } = this.system;
    const { random } = machine;
    const { epochMs } = machine.clock;
    link.exchange();
    const rates = [random.pick(switchRates), random.pick(stallRates)];
    const logs = Number(this.log !== undefined);
    link.add('configure', [random.int(0, 2 ** 31), ipNumber(machine.address), epochMs / 1000, ...rates, logs]);
    this.start(mainProcess, options.command);
    this.healthCheck.schedule();
    startWriteBack(this.system);
  }

  private start(id: number, args: readonly string[]): void {
    const { tree, options, post } = this.system;
    const { uid, gid } = options;
    const workingFolder = tree.workingFolder();
    this.byId.set(id, {
      id,
      isOfHealthCheck: id === checkProcess,
      args,
      environment: [],
      auxiliary: new Uint8Array(),
      executable: '',
      code: [],
      titleAddress: 0,
      name: '',
      startedAt: this.machine.clock.monotonic(),
      workingFolder,
      umask: 0o022,
      uid,
      gid,
      realUid: uid,
      realGid: gid,
      savedUid: uid,
      savedGid: gid,
      groups: [gid],
      keepsCapabilities: false,
      limits: {},
      settings: {},
      stackSize: 0,
    });
    const isMain = id === mainProcess;
    post('start', [id, Number(isMain), Number(isMain && this.receive !== undefined)]);
  }

  /** All events of one instant reach the kernel together, as after a real pause. */
  private wake(): void {
    if (!this.isRunPosted) this.postRun(undefined);
    this.isRunPosted = true;
  }

  private run(): void {
    const { clock } = this.machine;
    this.isRunPosted = false;
    const deadline = this.runAt(clock.monotonic(), Math.round(clock.now()));
    if (deadline !== undefined) this.sleepUntil(deadline);
  }

  /** Returns when the kernel wants to run again, unless the program has ended. */
  private runAt(monotonic: number, wall: number): number | undefined {
    const { machine, link, permits } = this.system;
    this.clocks = { monotonic, wall };
    permits.beginEvent();
    link.add('run', [monotonic, wall]);
    for (let question = link.exchange(); machine.isAlive(); question = link.exchange()) {
      if (question.type === 'idle') return question.values[0];
      const reply = this.replyTo(question);
      if (!machine.isAlive()) break;
      if (typeof reply === 'string') link.add(reply);
      else if (typeof reply === 'number') link.add('return', [reply]);
      else link.add('return', [reply.result, reply.address], reply.bytes);
    }
    return undefined;
  }

  /** Filling memory takes real time, so little can be added between two calls. */
  private measure(): void {
    const { machine, link, files, breakpoints } = this.system;
    const { sizes, hasOutgrownContainer } = machine.limits;
    const nextLimit = hasOutgrownContainer ? sizes.memory : Math.min(sizes.memory, sizes.containerMemory);
    const mapped = sumBy(files.inodes(), ({ memory }) => memory?.footprint() ?? 0);
    const ours = breakpoints?.footprint() ?? 0;
    machine.limits.measured(Math.max(0, residentMemory(link, nextLimit + ours) - ours), mapped);
  }

  private sleepUntil(deadline: number): void {
    if (deadline === this.deadline) return;
    this.cancelTimer?.();
    this.deadline = deadline;
    if (deadline === noDeadline) return;
    this.cancelTimer = this.machine.after(deadline - this.machine.clock.monotonic(), () => {
      this.deadline = noDeadline;
      this.wake();
    });
  }

  private replyTo(question: Notice): Reply {
    try {
      return this.answer(question);
    } catch (error) {
      // At a crash point, the thread waits for good, and the others may go on until the crash.
      if (error instanceof StoppedCall) error.stop(true);
      if (error instanceof StoppedCall || !this.machine.isAlive()) return 'wait';
      const errno = asErrno(error);
      if (errno === undefined) throw error;
      return -errno.number;
    }
  }

  private answer(question: Notice): Reply {
    const { system } = this;
    const { type, values } = question;
    switch (type) {
      case 'call':
      case 'called':
        return performCall(new Call(system, this.processOf(values[1]), question));
      case 'read':
        return read(system, values);
      case 'write':
      case 'wrote':
        return write(system, question);
      case 'connect':
        return this.sockets.connect(values);
      case 'load':
        return startCommand({ system, process: this.processOf(values[0]) });
      case 'print':
        this.log?.take(question);
        return 0;
      default:
        assert(type === 'flush', `the kernel waits for an answer to ${type}`);
        return 0;
    }
  }

  private take(notice: Notice): void {
    const { machine, files, locks, mappings, gaps, breakpoints } = this.system;
    const { values, bytes } = notice;
    if (!machine.isAlive()) return;
    switch (notice.type) {
      case 'print':
        this.print(values[0] === 1 ? 'stdout' : 'stderr', bytes);
        break;
      case 'called':
      case 'wrote':
        this.catchUp(notice);
        break;
      case 'file-closed':
        locks.releaseAll(files.get(values[0]).inode, values[1]);
        break;
      case 'file-released':
        files.release(files.get(values[0]));
        break;
      case 'remapped':
        mappings.remap(values);
        break;
      case 'made-writable':
        for (const { file } of mappings.within(values[0], values[1], values[2])) file.inode.memory?.allowWrites();
        break;
      case 'forked':
        this.byId.set(values[1], {
          ...this.processOf(values[0]),
          id: values[1],
          startedAt: machine.clock.monotonic(),
        });
        mappings.inherit(values[0], values[1]);
        breakpoints?.forked(values[0], values[1]);
        break;
      case 'listen':
        breakpoints?.listens(values[4]);
        this.sockets.take(notice);
        break;
      case 'exited':
        this.exited(values[0], values[1], values[2] === 1);
        break;
      case 'missing':
        gaps.missingCall(callNames.get(values[0]) ?? '', `${bytes} ${values[1] < 256 ? values[1] : hex(values[1])}`);
        break;
      case 'stopped-spin':
        gaps.stoppedSpin();
        break;
      default:
        this.sockets.take(notice);
    }
  }

  /** Carries out a call that has not waited for its answer. */
  private catchUp(call: Notice): void {
    const reply = this.replyTo(call);
    // Such as a write past the largest size of a file.
    if (typeof reply !== 'number' || reply < 0)
      this.machine.lack('the failure of a call that did not wait for its answer');
  }

  private print(stream: 'stdout' | 'stderr', bytes: Buffer): void {
    const text = this.decoders[stream].write(bytes);
    if (this.captured !== undefined) this.captured += text;
    else if (stream === 'stdout' && this.receive !== undefined) this.receive(text);
    else this.machine.print(stream, text);
  }

  /** @param status as `wait` reports it */
  private exited(id: number, status: number, wasToldToAbort: boolean): void {
    const { machine, mappings, link, gaps, breakpoints } = this.system;
    const { name, isOfHealthCheck } = this.processOf(id);
    const signal = status & 0x7f;
    this.byId.delete(id);
    breakpoints?.exited(id);
    mappings.removeAll(id);
    link.reap();
    if (id === checkProcess) {
      this.healthCheck.exited(status);
    } else if (id === mainProcess && this.captured === undefined) {
      if (status !== 0) gaps.failed();
      machine.exit(signal === 0 ? status >> 8 : 128 + signal);
    } else if (!isOfHealthCheck && this.captured === undefined && isCrash(signal, wasToldToAbort)) {
      machine.processCrashed(name, signal);
    }
  }

  private processOf(id: number): Process {
    const process = this.byId.get(id);
    assert(process !== undefined, `there is no process ${id}`);
    return process;
  }
}

/** A supervisor may abort a worker that is slow, as Gunicorn does. */
function isCrash(signal: number, wasToldToAbort: boolean): boolean {
  const { SIGSEGV, SIGILL, SIGFPE, SIGABRT } = constants.signals;
  return [SIGSEGV, SIGILL, SIGFPE].includes(signal) || (signal === SIGABRT && !wasToldToAbort);
}

const unknownSignal = (node: string, name: string): HarnessError =>
  new HarnessError({
    code: 'bad-usage',
    message: `The stop signal of ${node} is \`${name}\`, which Linux does not have.`,
    hint: 'Use a name such as `SIGTERM` or `SIGRTMIN+3`.',
  });
