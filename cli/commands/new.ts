/** `pitchpole new`: writes a short config file for the user's own service, which runs as it is and shows which lines to change. */

import { writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Context } from '../../controller/context.ts';
import { findConfig } from '../../controller/options/config.ts';
import * as read from '../../controller/options/values.ts';
import { refuseForeign } from '../../controller/results/own-files.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { fromCompose, fromImage } from '../scaffold/containers.ts';
import { storeTemplates } from '../scaffold/stores.ts';
import { configText, type Template, workloadTemplates } from '../scaffold/templates.ts';

interface Flags {
  readonly image?: string;
  /** The flag may be repeated. */
  readonly compose?: string | readonly string[];
  readonly port?: string;
  readonly nodes?: string;
  readonly workload?: string;
  readonly implements?: string;
}

export async function create(context: Context, name: string, flags: Flags): Promise<number> {
  const {
    image,
    compose,
    nodes,
    implements: mechanism,
    workload = compose === undefined ? 'register' : 'actions',
  } = flags;
  if (!/^[a-z][a-z0-9-]*$/.test(name)) {
    throw usageError(
      `\`${name}\` is not a valid service name.`,
      'Use lowercase letters, digits and hyphens, such as `store`.',
    );
  }
  const existing = findConfig(context.folder);
  if (existing !== undefined) {
    throw usageError(
      `A config file already exists: \`${existing}\`.`,
      'Add the service to it with `defineService`, or run this in another folder.',
    );
  }
  if (image !== undefined && compose !== undefined) {
    throw usageError('--image cannot be combined with --compose.', 'Set the image in the Compose file.');
  }
  if (mechanism !== undefined && flags.workload !== undefined) {
    throw usageError('--workload cannot be combined with --implements, which brings its own.', 'Remove one of them.');
  }
  if (mechanism?.includes(',')) {
    throw usageError('--implements takes one mechanism.', 'Start with one, and then list the others in `implements`.');
  }
  const template = mechanism === undefined ? workloadTemplate(workload) : await contractTemplate(mechanism);
  const port = flags.port === undefined ? undefined : read.wholeNumber(1, 65_535)(flags.port, '--port');
  const containers =
    compose === undefined
      ? fromImage(image ?? name, read.wholeNumber(1, 99)(nodes ?? `${template.nodes ?? 1}`, '--nodes'), port)
      : fromCompose(context, { files: [compose].flat() }, nodes?.split(','), port);
  const file = join(context.folder, 'pitchpole.config.ts');
  // A link to a missing file does not count as a config file.
  refuseForeign([file]);
  writeFileSync(file, configText(name, template, containers));

  const advice =
    (mechanism ?? workload) === 'actions'
      ? `So far it only checks that ${containers.clientNode} recovers. Add your own actions and invariants, then run:`
      : `Adapt its requests${mechanism === undefined ? '' : ' and promises'} to ${name}, then run:`;
  context.stdout.write(`Created ${relative(context.folder, file)}. ${advice}\n`);
  context.stdout.write('  npx pitchpole run\nResults go into .pitchpole, which belongs in your .gitignore.\n');
  return 0;
}

function workloadTemplate(workload: string): Template {
  const template = workloadTemplates.get(workload);
  if (template === undefined) {
    throw usageError(
      `There is no template for the workload \`${workload}\`.`,
      `Use one of ${[...workloadTemplates.keys()].join(', ')}. With \`actions\`, you write your own requests and invariants. For another built-in workload, start from \`register\` and implement the actions that docs/reference/workloads.md lists.`,
    );
  }
  return template;
}

async function contractTemplate(mechanism: string): Promise<Template> {
  const ofStore = storeTemplates.get(mechanism);
  if (ofStore !== undefined) return ofStore;
  const { contracts } = await import('../../workloads/contracts/index.ts');
  const { functionNameOf } = await import('../../workloads/contracts/parts/definition.ts');
  const skeleton = contracts.get(mechanism)?.skeleton;
  if (skeleton === undefined)
    throw read.noSuch('contract for the mechanism', mechanism, [...contracts.keys(), ...storeTemplates.keys()]);
  const reference = `// All promises and hooks: node_modules/pitchpole/docs/reference/contracts.md#${mechanism}`;
  return {
    imports: [functionNameOf(mechanism)],
    nodes: skeleton.nodes,
    fields: () => `${reference}\n${skeleton.fields}`,
  };
}

const usageError = (message: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-usage', message, hint });
