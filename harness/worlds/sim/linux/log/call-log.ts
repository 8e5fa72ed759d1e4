/** The system calls of one container, in the manner of `strace -f -tt`. The times are those of the node's wall clock. */
import { constants } from 'node:os';
import { hex, longAt } from '../abi.ts';
import type { Link } from '../link/link.ts';
import type { Notice } from '../link/protocol.ts';
import { callNames } from '../x86-64.ts';
import { describeArguments, describeOutput, signalName } from './call-arguments.ts';

/** `LogEvent` in `core.h`. */
const events = ['call', 'return', 'signal', 'exit', 'spin'] as const;

const microsPerDay = 86_400e6;
const maxErrno = 4095;
/** Those above 511 are the kernel's own, for an interrupted call that may be repeated. */
const errorNames = new Map(
  Object.entries({ ...constants.errno, ERESTARTSYS: 512, ERESTARTNOINTR: 513 })
    .filter(([name]) => name !== 'EWOULDBLOCK')
    .map(([name, number]) => [number, name]),
);
const returnsAddress = new Set(['mmap', 'mremap', 'brk', 'shmat']);
const neverReturns = new Set(['exit', 'exit_group']);

interface OpenCall {
  readonly process: number;
  readonly caller: string;
  readonly since: string;
  readonly name: string;
  readonly args: readonly number[];
  readonly text: string;
}

export class CallLog {
  private readonly link: Link;
  private readonly write: (line: string) => void;
  /** By thread. */
  private readonly open = new Map<number, OpenCall>();
  /** Its line waits for the result, as long as no other thread does anything. */
  private latest: OpenCall | undefined;

  constructor(link: Link, write: (line: string) => void) {
    this.link = link;
    this.write = write;
  }

  take({ values: [, code, nanos, process, thread, value], bytes }: Notice): void {
    const event = events[code];
    const time = timeOfDay(nanos);
    const caller = `[${process} ${thread}]`;
    if (event === 'return') {
      this.finish(time, thread, value);
      return;
    }
    this.writeUnfinished();
    if (event === 'call') {
      const name = callNames.get(value) ?? `syscall_${value}`;
      const args = [0, 1, 2, 3, 4, 5].map((index) => longAt(bytes, 8 * index));
      const text = `${name}(${describeArguments(this.link, name, args)})`;
      if (neverReturns.has(name)) this.write(`${time} ${caller} ${text}`);
      else this.begin(thread, { process, caller, since: time, name, args, text });
    } else if (event === 'exit') {
      for (const [id, call] of this.open) if (call.process === process) this.open.delete(id);
      const signal = value & 0x7f;
      const how = signal === 0 ? `exited with ${value >> 8}` : `killed by ${signalName(signal)}`;
      this.write(`${time} ${caller} +++ ${how} +++`);
    } else {
      this.write(`${time} ${caller} --- ${event === 'signal' ? signalName(value) : 'preempted in a loop'} ---`);
    }
  }

  /** Lists the calls that have not returned. */
  close(): void {
    this.writeUnfinished();
    for (const { since, caller, text } of this.open.values()) this.write(`${since} ${caller} ${text} <never returned>`);
  }

  private begin(thread: number, call: OpenCall): void {
    this.open.set(thread, call);
    this.latest = call;
  }

  private finish(time: string, thread: number, result: number): void {
    const call = this.open.get(thread);
    // A thread that calls exec takes the ID of its process.
    if (call === undefined) return;
    this.open.delete(thread);
    const output = describeOutput(this.link, call.name, call.args, result);
    const outcome = `= ${describeResult(call.name, result)}${output === undefined ? '' : ` ${output}`}`;
    if (this.latest === call) this.latest = undefined;
    else this.writeUnfinished();
    this.write(`${time} ${call.caller} ${call.text} ${outcome}${call.since === time ? '' : ` <since ${call.since}>`}`);
  }

  private writeUnfinished(): void {
    const call = this.latest;
    this.latest = undefined;
    if (call !== undefined) this.write(`${call.since} ${call.caller} ${call.text} <unfinished>`);
  }
}

function describeResult(name: string, result: number): string {
  if (result >= 0 || result < -maxErrno) return returnsAddress.has(name) ? hex(result) : `${result}`;
  return `-1 ${errorNames.get(-result) ?? `error ${-result}`}`;
}

/** The wall clock's epoch is a midnight. */
function timeOfDay(nanos: number): string {
  const micros = ((Math.floor(nanos / 1000) % microsPerDay) + microsPerDay) % microsPerDay;
  const digits = (value: number, count = 2): string => `${Math.floor(value)}`.padStart(count, '0');
  return `${digits(micros / 3600e6)}:${digits((micros / 60e6) % 60)}:${digits((micros / 1e6) % 60)}.${digits(micros % 1e6, 6)}`;
}
