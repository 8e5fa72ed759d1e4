/** `pitchpole record`: writes a config file with a flow, from the requests that pass to the application or from a HAR file. */
import { existsSync, lstatSync, writeFileSync } from 'node:fs';
import { basename, dirname, relative, resolve } from 'node:path';
import type { Context } from '../../controller/context.ts';
import { openProject } from '../../controller/lookup.ts';
import { findConfig } from '../../controller/options/config.ts';
import * as read from '../../controller/options/values.ts';
import { maskSecrets } from '../../harness/core/secrets/classify.ts';
import { errorMessage, HarnessError } from '../../harness/core/util/errors.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import { plural, visible } from '../../reports/text.ts';
import { recordedConfig } from '../record/config.ts';
import { type Exchange, lineOf } from '../record/exchange.ts';
import { explain, warningsAbout } from '../record/explain.ts';
import { flowOf, type RecordedFlow } from '../record/flow.ts';
import { readHar } from '../record/har.ts';
import { refuseLargeRecording } from '../record/limits.ts';
import { recordLive } from '../record/live.ts';
import { selectRequests } from '../record/requests.ts';
import { verify, withStack } from '../record/stack.ts';
import { fromCompose } from '../scaffold/containers.ts';

interface Flags {
  readonly compose?: readonly string[];
  readonly har?: string;
  readonly name?: string;
  readonly output?: string;
  readonly port?: string;
}

const badUsage = (message: string, hint: string) => new HarnessError({ code: 'bad-usage', message, hint });

export async function record(context: Context, command: readonly string[], flags: Flags): Promise<number> {
  const { folder, stdout, stderr } = context;
  if (flags.har !== undefined && command.length > 0)
    throw badUsage('--har cannot be combined with a command.', 'Remove one of them.');
  const file = outputFileOf(folder, flags);
  const name = serviceNameOf(folder, flags);
  const port = flags.port === undefined ? undefined : read.wholeNumber(1, 65_535)(flags.port, '--port');
  const har = flags.har === undefined ? undefined : readHar(folder, flags.har);
  const containers = fromCompose({ ...context, folder: dirname(file) }, composeFilesOf(folder, flags), undefined, port);
  for (const warning of har?.warnings ?? []) stderr.write(`${warning}\n`);

  const exchanges = har?.exchanges ?? (await recordLive(context, { name, ...containers.service }, command));
  const flow = await flowFrom(context, name, exchanges);
  const { text, variables } = recordedConfig(name, containers.lines, flow);
  const shown = relative(folder, file);
  create(file, text);
  stderr.write(`Created ${shown} with ${plural(flow.steps.length, 'step')}. Running the flow twice on a new stack\n`);

  Object.assign(process.env, Object.fromEntries(variables));
  const failure = await withStack(context, await openProject(folder, file, [name]), verify);
  const settings = [...variables.keys()].map((variable) => `${variable}=… `).join('');
  const next = `  ${settings}npx pitchpole run${flags.output === undefined ? '' : ` --config ${shellWord(shown)}`}\n`;
  if (failure === undefined) {
    stdout.write(`The flow in ${shown} ran twice. To look for bugs, run:\n${next}`);
    return 0;
  }
  // An application may repeat a credential in its error.
  const lines = explain(failure, flow.steps).map((line) => visible(maskSecrets(flow.variables.masked(line))));
  stdout.write(`${lines.join('\n')}\nChange ${shown}, and then run:\n${next}`);
  return 1;
}

async function flowFrom({ stderr }: Context, name: string, exchanges: readonly Exchange[]): Promise<RecordedFlow> {
  refuseLargeRecording(exchanges);
  const { requests, refused } = await selectRequests(exchanges);
  for (const exchange of refused) stderr.write(`Left out, because it was refused: ${lineOf(exchange)}\n`);
  const flow = flowOf(name, requests);
  if (!flow.steps.some(({ request }) => request.isWrite)) {
    const message = `The recording has no successful request that writes${flow.login ? ', except the login' : ''}.`;
    throw new HarnessError({ code: 'bad-input', message, hint: 'Record a task that creates or changes something.' });
  }
  if (flow.steps.every(({ request }) => request.isWrite))
    stderr.write('The flow has no read, so most bugs cannot show. Add one with `.read`.\n');
  for (const warning of warningsAbout(flow.steps)) stderr.write(`${visible(warning)}\n`);
  return flow;
}

function outputFileOf(folder: string, { output }: Flags): string {
  const file = resolve(folder, output ?? 'pitchpole.config.ts');
  if (!/\.m?ts$/.test(file) || !existsSync(dirname(file)))
    throw badUsage(`\`${output}\` cannot be written.`, 'Give --output a .ts file in a folder that exists.');
  // A config file with another extension would compete with the new one.
  const rival = output === undefined ? findConfig(folder) : undefined;
  const existing = lstatSync(file, { throwIfNoEntry: false }) === undefined ? rival : file;
  if (existing === undefined) return file;
  throw badUsage(`\`${relative(folder, existing)}\` exists already.`, 'Choose another file with --output.');
}

/** The file may have appeared during the recording. */
function create(file: string, text: string): void {
  try {
    writeFileSync(file, text, { flag: 'wx' });
  } catch (error) {
    throw badUsage(`The config file cannot be written: ${errorMessage(error)}.`, 'Choose another file with --output.');
  }
}

function serviceNameOf(folder: string, { name }: Flags): string {
  if (name === undefined)
    return (
      basename(folder)
        .toLowerCase()
        .match(/[a-z][a-z\d]*/g)
        ?.join('-') ?? 'app'
    );
  if (/^[a-z][a-z0-9-]*$/.test(name)) return name;
  throw badUsage(`\`${name}\` is not a valid service name.`, 'Give --name lowercase letters, digits and hyphens.');
}

/** Without --compose, those that `docker compose` would read. */
function composeFilesOf(folder: string, { compose }: Flags): readonly string[] {
  if (compose !== undefined) return compose.map((file) => resolve(folder, file));
  const names = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml'];
  const usual = names.map((name) => resolve(folder, name)).find(existsSync);
  if (usual === undefined) throw badUsage('There is no Compose file in this folder.', 'Name one with --compose.');
  return [usual, usual.replace(/\.ya?ml$/, '.override$&')].filter(existsSync);
}
