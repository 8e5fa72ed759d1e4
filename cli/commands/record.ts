/** `pitchpole record`: writes a config file with flows, from the requests that pass to the application or from a HAR file. */

import { existsSync, lstatSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import type { Context } from '../../controller/context.ts';
import { findConfig } from '../../controller/options/config.ts';
import * as read from '../../controller/options/values.ts';
import { recordFlows } from '../../controller/record/record.ts';
import { readHar } from '../../harness/applications/record/capture/har.ts';
import { counted } from '../../harness/core/measure/format.ts';
import { shownCommand } from '../../harness/core/secrets/command.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import { type ComposeFiles, findComposeFiles } from '../../harness/worlds/compose/find-files.ts';
import { visible } from '../../reports/text.ts';
import { fromCompose, serviceNameFor } from '../scaffold/containers.ts';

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
  const stack = fromCompose({ ...context, folder: dirname(file) }, composeFilesOf(context, flags), undefined, port);
  const har = flags.har === undefined ? undefined : readHar(folder, flags.har, stack);
  for (const warning of har?.warnings ?? []) stderr.write(`${warning}\n`);

  const service = { name, ...stack.service };
  const { checked, problems, variables, hasUnrepaired } = await recordFlows(context, {
    ...stack,
    service,
    file,
    har,
    command,
  });
  const shown = relative(folder, file);
  const settings = variables.map((variable) => `${variable}=… `).join('');
  const suite = shownCommand(command, context.variables, (word) => existsSync(resolve(folder, word))) || '<command>';
  const config = flags.output === undefined ? '' : ` --config ${shellWord(shown)}`;
  const lines = [
    ...(checked.length === 0
      ? []
      : [`${counted(checked.length, 'flow')} in ${shown} ran twice and did what was recorded.`]),
    ...problems.map(visible),
    ...(hasUnrepaired
      ? [
          'The requests of a suite or a script can be tested without a flow:',
          `  ${settings}npx pitchpole run${config} -- ${suite}`,
        ]
      : []),
    problems.length === 0 ? 'To look for bugs, run:' : `Change ${shown} or record again. Then run:`,
    `  ${settings}npx pitchpole run${config}`,
  ];
  stdout.write(`${lines.join('\n')}\n`);
  return problems.length === 0 ? 0 : 1;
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

function serviceNameOf(folder: string, { name }: Flags): string {
  if (name === undefined) return serviceNameFor(folder);
  if (/^[a-z][a-z0-9-]*$/.test(name)) return name;
  throw badUsage(`\`${name}\` is not a valid service name.`, 'Give --name lowercase letters, digits and hyphens.');
}

/** Without --compose, those that `docker compose` would read. */
function composeFilesOf({ folder, variables }: Context, { compose }: Flags): ComposeFiles {
  if (compose !== undefined) return { files: compose.map((file) => resolve(folder, file)) };
  const usual = findComposeFiles(folder, variables);
  if (usual !== undefined) return usual;
  throw badUsage('There is no Compose file in this folder.', 'Name one with --compose.');
}
