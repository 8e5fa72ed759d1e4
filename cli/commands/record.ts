/** `pitchpole record`: writes a config file with a flow, from the requests that pass to the application or from a HAR file. */
import { once } from 'node:events';
import { existsSync, lstatSync, writeFileSync } from 'node:fs';
import { basename, dirname, relative, resolve } from 'node:path';
import { execa } from 'execa';
import { buildRegistry } from '../../controller/build-registry.ts';
import type { Context } from '../../controller/context.ts';
import { openProject } from '../../controller/lookup.ts';
import { findConfig } from '../../controller/options/config.ts';
import * as read from '../../controller/options/values.ts';
import { stepNameOf } from '../../harness/core/model/flow-step.ts';
import type { NodeId, Operation } from '../../harness/core/model/types.ts';
import { maskSecrets } from '../../harness/core/secrets/classify.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import { flow } from '../../harness/service/actions/flow.ts';
import { refusalOf } from '../../harness/service/crash/discover.ts';
import { defineService, type Service } from '../../harness/service/service.ts';
import { plural, visible } from '../../reports/text.ts';
import { recordedConfig } from '../record/config.ts';
import type { Exchange } from '../record/exchange.ts';
import { flowOf, type RecordedFlow } from '../record/flow.ts';
import { readHar } from '../record/har.ts';
import { openProxy } from '../record/proxy.ts';
import { selectRequests } from '../record/requests.ts';
import { untilSettled, verify, withStack } from '../record/stack.ts';
import { fromCompose } from '../scaffold/containers.ts';

interface Flags {
  readonly compose?: readonly string[];
  readonly har?: string;
  readonly name?: string;
  readonly output?: string;
  readonly port?: string;
}

const composeNames = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml'];

export async function record(context: Context, command: readonly string[], flags: Flags): Promise<number> {
  const { folder, stdout, stderr } = context;
  const file = resolve(folder, flags.output ?? 'pitchpole.config.ts');
  const { name = nameAfter(folder), har } = flags;
  refuseMistakes(context, command, { ...flags, name }, file);
  const port = flags.port === undefined ? undefined : read.wholeNumber(1, 65_535)(flags.port, '--port');
  const imported = har === undefined ? undefined : readHar(resolve(folder, har));
  const containers = fromCompose({ ...context, folder: dirname(file) }, composeFilesOf(folder, flags), undefined, port);
  if (imported?.others.length) stderr.write(`Left out the requests to ${visible(imported.others.join(', '))}.\n`);

  const { requests, refused } = await selectRequests(
    imported?.exchanges ?? (await recordLive(context, { name, ...containers.service }, command)),
  );
  for (const exchange of refused) stderr.write(`Left out, because it was refused: ${lineOf(exchange)}\n`);
  const recorded = flowOf(name, requests);
  if (!recorded.steps.some(({ isWrite }) => isWrite)) {
    const hint =
      'Record a task that creates or changes something. Besides a login, it needs a successful POST, PUT, PATCH or DELETE.';
    throw new HarnessError({ code: 'bad-input', message: 'The recording has no request that writes.', hint });
  }
  const text = recordedConfig(name, containers, recorded);
  writeFileSync(file, text, { flag: 'wx' });

  const variables = [...recorded.variables].filter(([variable]) => text.includes(`!${variable}`));
  for (const [variable, value] of variables) process.env[variable] = value;
  stderr.write('Running the flow twice on a new stack\n');
  const failure = await withStack(context, await openProject(folder, file, [name]), verify);
  const shown = relative(folder, file);
  const settings = variables.map(([variable]) => `${variable}=… `).join('');
  const next = `  ${settings}npx pitchpole run${flags.output === undefined ? '' : ` --config ${shellWord(shown)}`}\n`;
  if (failure !== undefined) {
    stdout.write(`Created ${shown}, but it needs a change. ${visible(explain(failure, recorded))} Then run:\n${next}`);
    return 1;
  }
  if (recorded.steps.every(({ isWrite }) => isWrite))
    stderr.write('The flow has no read, so little harm can show. Add one with `.read`.\n');
  stdout.write(
    `Created ${shown} with ${plural(recorded.steps.length, 'step')}, which ran twice. To look for bugs, run:\n${next}`,
  );
  return 0;
}

const nameAfter = (folder: string): string =>
  basename(folder)
    .toLowerCase()
    .replace(/[^a-z\d]+/g, '-')
    .replace(/^[^a-z]+|-$/g, '') || 'app';

const lineOf = ({ method, path, status }: Exchange): string => visible(maskSecrets(`${method} ${path} → ${status}`));

function refuseMistakes(
  { folder }: Context,
  command: readonly string[],
  { name = '', har, output }: Flags,
  file: string,
): void {
  const refuse = (message: string, hint: string): never => {
    throw new HarnessError({ code: 'bad-usage', message, hint });
  };
  const existing = lstatSync(file, { throwIfNoEntry: false })
    ? file
    : output === undefined
      ? findConfig(folder)
      : undefined;
  if (existing !== undefined) refuse(`\`${existing}\` exists already.`, 'Choose another file with --output.');
  if (!/\.m?ts$/.test(file) || !existsSync(dirname(file)))
    refuse(`\`${file}\` cannot be written.`, 'Give --output a .ts file in a folder that exists.');
  if (!/^[a-z][a-z0-9-]*$/.test(name))
    refuse(`\`${name}\` is not a valid service name.`, 'Use lowercase letters, digits and hyphens.');
  if (har !== undefined && command.length > 0)
    refuse('--har cannot be combined with a command.', 'Remove one of them.');
}

function composeFilesOf(folder: string, { compose }: Flags): readonly string[] {
  const usual = composeNames.find((name) => existsSync(resolve(folder, name)));
  const override = usual?.replace(/\.ya?ml$/, '.override$&');
  const files =
    compose ??
    [usual, override].filter((name) => name !== undefined).filter((name) => existsSync(resolve(folder, name)));
  if (files.length > 0) return files.map((file) => resolve(folder, file));
  throw new HarnessError({
    code: 'bad-usage',
    message: 'There is no Compose file in this folder.',
    hint: 'Name one with --compose.',
  });
}

function recordLive(
  context: Context,
  service: Service,
  [program, ...args]: readonly string[],
): Promise<readonly Exchange[]> {
  const { stderr, folder: cwd, signal: cancelSignal } = context;
  const config = {
    builtIn: false,
    targets: [defineService({ ...service, actions: { none: flow().read('none', async () => null) } })],
  };
  stderr.write(`Starting ${service.name}\n`);
  return withStack(context, { config, registry: buildRegistry(config, {}), url: '' }, async (controls) => {
    const address = controls.connect().address(controls.clientNodes[0] as NodeId);
    const proxy = await openProxy(address, (exchange) => stderr.write(`  ${lineOf(exchange)}\n`));
    try {
      if (program === undefined) {
        stderr.write(`Open ${proxy.url} and do one task. Then press Enter here.\n`);
        const pressed = Promise.race([once(process.stdin, 'data'), once(process.stdin, 'end')]);
        await untilSettled(controls, pressed).finally(() => process.stdin.destroy());
      } else {
        const options = { cwd, cancelSignal, env: { BASE_URL: proxy.url }, stdio: 'inherit', reject: false } as const;
        const { failed, shortMessage = '' } = await untilSettled(controls, execa(program, args, options));
        if (failed) stderr.write(`${shortMessage.split('\n')[0]}. Using the requests that it has sent.\n`);
      }
      return proxy.close();
    } finally {
      proxy.close();
    }
  });
}

function explain({ operation, round }: { operation: Operation; round: number }, { steps }: RecordedFlow): string {
  const name = stepNameOf(operation.action);
  const { completion } = operation;
  const suspects = steps.find((step) => step.name === name)?.suspects ?? [];
  const reason = completion.type === 'ok' ? 'HTTP 404' : refusalOf(operation);
  const advice = (): string => {
    if (completion.notes?.missing !== undefined) return `It ${completion.notes.missing}.`;
    if (round === 2) return 'It worked the first time, so one of its values must be unique: put `key` in it.';
    if (suspects.length > 0)
      return `The value ${suspects.join(' or ')} probably comes from the recorded run: take it from \`outputs\`.`;
    return /\b40[13]\b/.test(reason)
      ? 'It probably needs a login: add `users`.'
      : 'It probably needs data that the new stack lacks: create that in `setup`.';
  };
  return `The step \`${name}\` failed (${reason}). ${advice()}`;
}
