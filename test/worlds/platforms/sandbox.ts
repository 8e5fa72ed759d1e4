/**
 * Namespaces for a second engine: a network with no way out, an empty `/run`, and their own processes. The first process ends when
 * its input closes, and the kernel then kills all others.
 */
import { type ChildProcess, spawn } from 'node:child_process';

export interface Sandbox {
  /** The words to put before a command to run it inside. */
  readonly enter: readonly string[];
  /** The path from outside to its `/run/docker.sock`. */
  readonly socket: string;
  /** Starts a server inside, and resolves when its output matches. */
  serve(command: readonly string[], ready: RegExp): Promise<void>;
  close(): void;
}

/** Holds a lock on `folder` until all its processes have ended. */
export async function openSandbox(folder: string): Promise<Sandbox> {
  const unshare = ['unshare', '--net', '--mount', '--pid', '--mount-proc', '--kill-child'];
  const first = await start(['flock', '--shared', '--no-fork', folder, ...unshare, 'bash', '-ec', setUp], /^ready$/m);
  const own = `/proc/${first.pid}`;
  const enter = ['nsenter', `--net=${own}/ns/net`, `--mount=${own}/ns/mnt`, `--pid=${own}/ns/pid_for_children`];
  return {
    enter,
    socket: `${own}/root/run/docker.sock`,
    async serve(command, ready) {
      await start([...enter, ...command], ready);
    },
    close: () => first.stdin?.end(),
  };
}

/** For a new mount namespace only. Its copy of a mount from the host's engine would keep a disk in use whose power another test cuts. */
export const dropCopiedMounts =
  'findmnt --raw --output TARGET | grep /volumes/pitchpole- | xargs -r umount --lazy || true';

const setUp = `
${dropCopiedMounts}
mount -t tmpfs -o mode=755 none /run
ip link set lo up
echo ready
read || true
`;

function start([program = '', ...words]: readonly string[], ready: RegExp): Promise<ChildProcess> {
  const child = spawn(program, words, { env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' } });
  return new Promise((resolve, reject) => {
    let output = '';
    const read = (chunk: Buffer): void => {
      output = output.slice(-4000) + chunk;
      if (ready.test(output)) resolve(child);
    };
    child.stdout.on('data', read);
    child.stderr.on('data', read);
    child.on('error', reject).on('close', () => reject(new Error(`${program} ${words.join(' ')} exited:\n${output}`)));
  });
}
