/** Runs the `postStart` and `preStop` commands of a container. */
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { Hook } from '../../core/model/container.ts';
import { defined } from '../../core/util/defined.ts';
import { lastOutputOf, recentLineCount } from '../../system/last-output.ts';
import { reasonOf } from '../engine/engine.ts';
import type { ContainerNode } from './container-node.ts';

const timeoutMs = 60_000;

/** Runs the commands in order until one fails, and resolves to a description of that failure. */
export async function runHooks(node: ContainerNode, key: 'post_start' | 'pre_stop'): Promise<string | undefined> {
  for (const hook of (key === 'post_start' ? node.setting.postStart : node.setting.preStop) ?? []) {
    const signal = AbortSignal.timeout(timeoutMs);
    const failure = await run(node, hook, signal).catch((error: unknown) =>
      signal.aborted ? `not finished after ${timeoutMs / 1000} s` : node.redact(reasonOf(error)),
    );
    if (failure !== undefined) return `\`${key}\` of ${node.id} failed (${failure})`;
  }
  return undefined;
}

async function run({ container, redact }: ContainerNode, hook: Hook, signal: AbortSignal): Promise<string | undefined> {
  const exec = await container.exec({
    Cmd: [...hook.command],
    Env: Object.entries(hook.environment ?? {}).map(([name, value]) => `${name}=${value}`),
    ...defined({ User: hook.user, WorkingDir: hook.workingFolder }),
    AttachStdout: true,
    AttachStderr: true,
  });
  const stream = await exec.start({ Detach: false });
  const output = new PassThrough();
  container.modem.demuxStream(stream, output, output);
  await once(stream, 'end', { signal }).finally(() => stream.destroy());
  const { ExitCode } = await exec.inspect();
  if (ExitCode === 0) return undefined;
  const lines = redact(await text(output.end()))
    .trim()
    .split('\n');
  return `exit code ${ExitCode}: ${lastOutputOf(lines.slice(-recentLineCount)) || 'no output'}`;
}
