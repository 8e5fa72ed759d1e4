/** Records the requests that a command or a person sends to a new stack. */
import { fstatSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { type Endpoint, type Exchange, isWrite, lineOf } from '../../harness/applications/record/capture/exchange.ts';
import type { Ports } from '../../harness/applications/record/capture/ports.ts';
import { openProxy, type RecordingProxy } from '../../harness/applications/record/capture/proxy.ts';
import { type Access, openAccess } from '../../harness/applications/record/command/access.ts';
import { runCommand } from '../../harness/applications/record/command/command.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import type { Context } from '../context.ts';
import { type Stack, stopped } from './stack.ts';

export interface LiveRecording {
  readonly exchanges: readonly Exchange[];
  /** The origin by which the client addressed the application. Undefined if the port was random. */
  readonly publicUrl: string | undefined;
  /** A sentence, if the command failed. */
  readonly failure: string | undefined;
}

/** After this many requests of a command, only their number is shown now and then. */
const maxListed = 30;
const requestsPerUpdate = 100;

/** Without a command, the recording lasts until Enter is pressed. `onBegin` gets a view of what has been recorded so far. */
export async function recordLive(
  context: Context,
  { controls, drain }: Pick<Stack, 'controls' | 'drain'>,
  ports: Ports,
  command: readonly string[],
  onBegin?: (soFar: () => LiveRecording) => void,
): Promise<LiveRecording> {
  const { stderr } = context;
  if (command.length === 0) requireInput();
  const connection = controls.connect();
  const seen = progressOf(context, command.length === 0 ? Number.POSITIVE_INFINITY : maxListed);
  const proxy = await openProxy(() => connection.address(connection.node), seen, drain);
  const access = await openAccess(ports, proxy, connection, warningOf(context));
  const url = ports.url ?? proxy.url;
  if (ports.forbidden.length > 0)
    stderr.write(`This user may not listen on port ${ports.forbidden.join(' or ')}. The application is at ${url}.\n`);
  const soFar = (): LiveRecording => {
    const exchanges = proxy.exchanges();
    return { exchanges, publicUrl: ports.url && (usualOriginOf(exchanges) ?? ports.url), failure: undefined };
  };
  onBegin?.(soFar);
  try {
    const failure = await (command.length === 0
      ? waitForEnter(context, proxy, url)
      : runInTerminal(context, access, command));
    await proxy.settled();
    if (proxy.exchanges().length === 0 && command[0] !== undefined)
      throw access.nothingRecorded(`\`${command[0]}\``, 'Give --port the container port on which it speaks HTTP.');
    return { ...soFar(), failure };
  } finally {
    proxy.close();
    await access.close();
  }
}

function progressOf({ stderr }: Context, listed: number): (exchange: Exchange) => void {
  let count = 0;
  return (exchange) => {
    count++;
    if (count <= listed) stderr.write(`  ${exchange.to ? `${exchange.to.service}: ` : ''}${lineOf(exchange)}\n`);
    else if (count === listed + 1 || count % requestsPerUpdate === 0) stderr.write(`  … ${count} requests so far\n`);
  };
}

function warningOf({ stderr }: Context): (to: Endpoint) => void {
  const warned = new Set<string>();
  return ({ service, port }) => {
    const text = `A connection to port ${port} of ${service} is not plain HTTP. It passes, but the flows will lack what it does.\n`;
    if (!warned.has(text)) stderr.write(text);
    warned.add(text);
  };
}

function usualOriginOf(exchanges: readonly Exchange[]): string | undefined {
  const hosts = exchanges.flatMap(({ to, headers }) => (to === undefined && headers.host) || []);
  const [usual] = groupsOf(hosts, (host) => host).toSorted((a, b) => b.length - a.length);
  return usual && URL.parse(`http://${usual[0]}`)?.origin;
}

/** A pipe will do, so that a script can end the recording. @throws HarnessError */
export function requireInput(): void {
  const input = fstatSync(0);
  if (process.stdin.isTTY || input.isFIFO() || input.isSocket()) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: 'The input is not a terminal, so Enter cannot end the recording.',
    hint: 'Give a command after `--`, or a file with --har.',
  });
}

async function waitForEnter({ stderr, signal }: Context, proxy: RecordingProxy, url: string): Promise<undefined> {
  stderr.write(`Open ${url} and do one task. Then press Enter here.\n`);
  const lines = createInterface({ input: process.stdin, terminal: false, signal });
  await new Promise<void>((resolve) => {
    lines.on('close', resolve).on('line', () => {
      // Enter may have been pressed while the stack started.
      if (proxy.exchanges().some((one) => isWrite(one) || one.changes?.length)) resolve();
      else stderr.write('No request has changed anything yet. To stop without a file, press Ctrl-C.\n');
    });
  });
  process.stdin.destroy();
  if (signal.aborted) throw stopped();
}

/** Resolves to a sentence if the command failed. */
async function runInTerminal(
  { stderr, folder, signal }: Context,
  { variables }: Access,
  command: readonly string[],
): Promise<string | undefined> {
  const ending = await runCommand(command, { folder, variables, signal, isInteractive: true });
  if (signal.aborted) throw stopped();
  // Its output may not end with a line break.
  stderr.write('\n');
  return ending && `\`${command[0]}\` ended with ${ending}.`;
}
