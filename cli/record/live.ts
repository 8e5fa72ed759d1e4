/** Records the requests that a command or a person sends to a new stack. */
import { fstatSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { buildRegistry } from '../../controller/build-registry.ts';
import type { Context } from '../../controller/context.ts';
import type { Controls } from '../../harness/core/model/driver.ts';
import type { NodeId } from '../../harness/core/model/types.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { flow } from '../../harness/service/actions/flow.ts';
import { defineService, type Service } from '../../harness/service/service.ts';
import { type Exchange, isWrite, lineOf } from './exchange.ts';
import { openProxy, type RecordingProxy } from './proxy.ts';
import { untilSettled, withStack } from './stack.ts';

/** Without a command, the recording lasts until Enter is pressed. */
export function recordLive(
  context: Context,
  service: Service,
  command: readonly string[],
): Promise<readonly Exchange[]> {
  const { stderr } = context;
  if (command.length === 0) requireInput();
  // A service must have an action. This one never runs.
  const actions = { none: flow().read('none', async () => null) };
  const config = { builtIn: false, targets: [defineService({ ...service, actions })] };
  stderr.write(`Starting ${service.name}\n`);
  return withStack(context, { config, registry: buildRegistry(config, {}), url: '' }, async (controls) => {
    const address = controls.connect().address(controls.clientNodes[0] as NodeId);
    const proxy = await openProxy(address, (exchange) => stderr.write(`  ${lineOf(exchange)}\n`));
    try {
      await (command.length === 0
        ? waitForEnter(context, controls, proxy)
        : runCommand(context, controls, proxy, command));
      return proxy.exchanges();
    } finally {
      proxy.close();
    }
  });
}

/** A pipe will do, so that a script can end the recording. */
function requireInput(): void {
  const input = fstatSync(0);
  if (process.stdin.isTTY || input.isFIFO() || input.isSocket()) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: 'The input is not a terminal, so Enter cannot end the recording.',
    hint: 'Give a command after `--`, or a file with --har.',
  });
}

async function waitForEnter({ stderr }: Context, controls: Controls, proxy: RecordingProxy): Promise<void> {
  stderr.write(`Open ${proxy.url} and do one task. Then press Enter here.\n`);
  const lines = createInterface({ input: process.stdin, terminal: false });
  const ended = new Promise<void>((resolve) => {
    lines.on('close', resolve).on('line', () => {
      // Enter may have been pressed while the stack started.
      if (proxy.exchanges().some(isWrite)) resolve();
      else stderr.write('No request has changed anything yet. To stop without a file, press Ctrl-C.\n');
    });
  });
  await untilSettled(controls, ended).finally(() => process.stdin.destroy());
}

async function runCommand(
  { stderr, folder, signal }: Context,
  controls: Controls,
  proxy: RecordingProxy,
  [program = '', ...args]: readonly string[],
): Promise<void> {
  const env = { BASE_URL: proxy.url };
  const running = execa(program, args, { cwd: folder, env, cancelSignal: signal, stdio: 'inherit', reject: false });
  const { failed, code, exitCode, signal: killedBy } = await untilSettled(controls, running);
  if (code === 'ENOENT' || code === 'EACCES') {
    const message = `\`${program}\` ${code === 'ENOENT' ? 'was not found' : 'is not executable'}.`;
    throw new HarnessError({ code: 'bad-usage', message, hint: 'Correct the command after `--`.' });
  }
  // Its output may not end with a line break.
  stderr.write('\n');
  if (proxy.exchanges().length === 0 && proxy.failure() !== undefined) {
    const message = `The application answered no request (${proxy.failure()}).`;
    throw new HarnessError({
      code: 'bad-input',
      message,
      hint: 'Give --port the container port on which it speaks HTTP.',
    });
  }
  if (proxy.exchanges().length === 0) {
    const hint = 'Let it send its requests to the address in the variable BASE_URL.';
    throw new HarnessError({ code: 'bad-input', message: `No request of \`${program}\` has arrived.`, hint });
  }
  if (failed) stderr.write(`\`${program}\` ended with ${killedBy ?? exitCode}. Using the requests that it has sent.\n`);
}
