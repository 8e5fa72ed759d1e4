/**
 * `node:child_process` on a machine that has no other programs. Applications often ask `git` or `npm` for a version, and cope
 * without. One that dies of the error is refused, and so is one that starts its own script, which no container lacks.
 */
import childProcess from 'node:child_process';
import { EventEmitter } from 'node:events';
import { basename, resolve } from 'node:path';
import { PassThrough } from 'node:stream';
import { promisify } from 'node:util';
import { isDependency } from '../loader/packages.ts';
import { errorNumber } from '../net/internals.ts';
import type { Factory, NodeProcess } from '../process.ts';
import { refusingModule } from '../replace.ts';

type Callback = (error: Error, stdout: string | Buffer, stderr: string | Buffer) => void;

const advice = 'Run the other program as a service of its own, or run on containers.';
const notFoundInShell = 127;

/** How one start fails. A shell starts, and then reports the missing program. */
interface Failure {
  readonly error: Error;
  readonly isInShell: boolean;
  readonly stdout: string | Buffer;
  readonly stderr: string | Buffer;
}

function failureOf(owner: NodeProcess, name: string, [given, ...rest]: readonly unknown[]): Failure {
  const options: { shell?: unknown; encoding?: string } = rest.find((each) => each?.constructor === Object) ?? {};
  const isInShell = /^exec(Sync)?$/.test(name) || Boolean(options.shell);
  const command = String(given);
  const program = isInShell ? (command.trim().split(/\s/)[0] as string) : command;
  const what = `child_process.${name} for \`${basename(program)}\``;
  const words = isInShell ? command.split(/\s+/) : rest.filter(Array.isArray).flat();
  const isOwnScript = (path: string): boolean => !isDependency(path) && owner.tree.find(path)?.kind === 'file';
  if (basename(program) === 'node' && words.some((word) => isOwnScript(resolve(owner.process.cwd(), String(word)))))
    owner.refuse(what, advice);
  const isText = (options.encoding ?? (/^exec(File)?$/.test(name) ? 'utf8' : 'buffer')) !== 'buffer';
  const complaint = isInShell ? `/bin/sh: 1: ${program}: not found\n` : '';
  const [stdout = '', stderr = ''] = ['', complaint].map((text) => (isText ? text : Buffer.from(text)));
  const syscall = `${name.endsWith('Sync') ? 'spawnSync' : 'spawn'} ${program}`;
  const error = isInShell
    ? Object.assign(new Error(`Command failed: ${command}\n${complaint}`), {
        [name.endsWith('Sync') ? 'status' : 'code']: notFoundInShell,
      })
    : Object.assign(new Error(`${syscall} ENOENT`), {
        errno: errorNumber('ENOENT'),
        code: 'ENOENT',
        syscall,
        path: program,
      });
  owner.problems.explainAs(error, owner.refusal(what, advice));
  owner.machine.substitute(`the program \`${basename(program)}\` was missing`);
  return { error, isInShell, stdout, stderr };
}

export const createChildProcess: Factory = (owner) => {
  function start({ error, isInShell, stderr }: Failure): EventEmitter {
    const streams = { stdin: new PassThrough(), stdout: new PassThrough(), stderr: new PassThrough() };
    const child = Object.assign(new EventEmitter(), streams, {
      stdio: Object.values(streams),
      exitCode: null as number | null,
      signalCode: null,
      killed: false,
      kill: () => false,
      ref() {},
      unref() {},
    });
    owner.defer(0, () => {
      streams.stdout.end();
      streams.stderr.end(stderr);
    });
    owner.defer(0, () => {
      owner.problems.suspect(error);
      child.exitCode = isInShell ? notFoundInShell : errorNumber('ENOENT');
      if (isInShell) child.emit('exit', child.exitCode, null);
      else child.emit('error', error);
      child.emit('close', child.exitCode, null);
    });
    return child;
  }
  function withCallback(name: string) {
    const run = (...parameters: unknown[]): EventEmitter => {
      const failure = failureOf(owner, name, parameters);
      const done = parameters.find((each) => typeof each === 'function') as Callback | undefined;
      return start(failure)
        .on('error', () => {})
        .on('close', () => done?.(failure.error, failure.stdout, failure.stderr));
    };
    const promised = (...parameters: unknown[]): Promise<never> =>
      new Promise((_, reject) => {
        const done: Callback = (error, stdout, stderr) => reject(Object.assign(error, { stdout, stderr }));
        run(...parameters, done);
      });
    return Object.assign(run, { [promisify.custom]: promised });
  }
  function failNow(name: string, parameters: readonly unknown[]): Failure {
    const failure = failureOf(owner, name, parameters);
    owner.problems.suspect(failure.error);
    return failure;
  }
  const throwing =
    (name: string) =>
    (...parameters: unknown[]): never => {
      const { error, stdout, stderr } = failNow(name, parameters);
      throw Object.assign(error, { stdout, stderr });
    };
  return {
    ...refusingModule(owner, 'child_process', childProcess, advice),
    spawn: (...parameters: unknown[]) => start(failureOf(owner, 'spawn', parameters)),
    exec: withCallback('exec'),
    execFile: withCallback('execFile'),
    execSync: throwing('execSync'),
    execFileSync: throwing('execFileSync'),
    spawnSync(...parameters: unknown[]): object {
      const { error, isInShell, stdout, stderr } = failNow('spawnSync', parameters);
      return isInShell
        ? { status: notFoundInShell, signal: null, pid: 0, output: [null, stdout, stderr], stdout, stderr }
        : { error, status: null, signal: null, pid: 0, output: null, stdout: null, stderr: null };
    },
  };
};
