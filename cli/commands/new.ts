/** `pitchpole new`: writes a short config file for the user's own service, which runs as it is and shows which lines to change. */

import { lstatSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Context } from '../../controller/context.ts';
import { findConfig } from '../../controller/options/config.ts';
import * as read from '../../controller/options/values.ts';
import { refuseForeign } from '../../controller/results/own-files.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { refuseFlags } from '../refuse-flags.ts';
import { fromBuild, languages, programConfigText, programFiles, withImage } from '../scaffold/client-programs.ts';
import { fromCompose, fromImage, serversIn } from '../scaffold/containers.ts';
import { databasesConfigText } from '../scaffold/databases.ts';
import {
  type ModuleTemplate,
  moduleConfigText,
  moduleFileOf,
  moduleTemplates,
  moduleText,
} from '../scaffold/modules.ts';
import { commonProtocolOf, fromSqlImage, isProtocol, type Protocol, sqlTemplate } from '../scaffold/sql.ts';
import { storeTemplates } from '../scaffold/stores.ts';
import { configText, guessedPromises, type Template, workloadTemplates } from '../scaffold/templates.ts';

interface Flags {
  readonly image?: string;
  /** The flag may be repeated. */
  readonly compose?: string | readonly string[];
  readonly port?: string;
  readonly nodes?: string;
  readonly workload?: string;
  readonly implements?: string;
  readonly client?: string;
}

const configFile = 'pitchpole.config.ts';
const programFolder = 'client';
const howToRun = '  npx pitchpole run\nResults go into .pitchpole, which belongs in your .gitignore.';

const ofService = ['image', 'port', 'nodes', 'workload', 'implements', 'client'];
const ofDatabases = ['writes', 'maxLoss', 'maxDowntime', 'clientCert'];

export async function create(context: Context, name: string | undefined, flags: Flags): Promise<number> {
  const existing = findConfig(context.folder);
  if (existing !== undefined) {
    throw usageError(
      `A config file already exists: \`${existing}\`.`,
      `Add the ${name === undefined ? 'settings to it' : 'service to it with `defineService`'}, or run this in another folder.`,
    );
  }
  if (name !== undefined) {
    refuseFlags(flags, ofDatabases, 'is for the databases of a Compose file', `Remove it, or remove \`${name}\`.`);
    return createService(context, name, flags);
  }
  refuseFlags(flags, ofService, 'needs the name of your service', 'Add one, as in `pitchpole new kv`.');
  writeConfig(context, await databasesConfigText(context, flags));
  context.stdout.write(`Created ${configFile} for the databases of your Compose file. Run:\n${howToRun}\n`);
  return 0;
}

async function createService(context: Context, name: string, flags: Flags): Promise<number> {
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
  if (image !== undefined && compose !== undefined) {
    throw usageError('--image cannot be combined with --compose.', 'Set the image in the Compose file.');
  }
  if (mechanism !== undefined && flags.workload !== undefined) {
    throw usageError('--workload cannot be combined with --implements, which brings its own.', 'Remove one of them.');
  }
  if (mechanism?.includes(',')) {
    throw usageError('--implements takes one mechanism.', 'Start with one, and then list the others in `implements`.');
  }
  const wantsContainers = [image, compose, nodes, flags.port].some((flag) => flag !== undefined);
  if (mechanism !== undefined && !wantsContainers && flags.client === undefined) {
    const ofModule = moduleTemplates.get(mechanism);
    if (ofModule !== undefined) return createModule(context, name, mechanism, ofModule);
  }
  const port = flags.port === undefined ? undefined : read.wholeNumber(1, 65_535)(flags.port, '--port');
  if (flags.client !== undefined) return createWithProgram(context, name, flags, flags.client, port);
  const protocol = protocolOf(context, name, flags, port);
  if (protocol !== undefined) return createSql(context, name, flags, protocol, port);
  const template = mechanism === undefined ? workloadTemplate(workload) : await contractTemplate(mechanism);
  const containers =
    compose === undefined
      ? fromImage(image ?? name, read.wholeNumber(1, 99)(nodes ?? `${template.nodes ?? 1}`, '--nodes'), port)
      : fromCompose(context, { files: [compose].flat() }, nodes?.split(','), port);
  writeConfig(context, configText(name, template, containers));

  const advice =
    (mechanism ?? workload) === 'actions'
      ? `So far it only checks that ${containers.clientNode} recovers. Add your own actions and invariants, then run:`
      : `Adapt its requests${mechanism === undefined ? '' : ' and promises'} to ${name}, then run:`;
  context.stdout.write(`Created ${configFile}. ${advice}\n${howToRun}\n`);
  return 0;
}

/** Returns the protocol of a SQL database: the one in `--implements`, or else the one that all containers speak. */
function protocolOf(context: Context, name: string, flags: Flags, port?: number): Protocol | undefined {
  const { implements: mechanism, workload, compose, image = name } = flags;
  if (mechanism !== undefined) return isProtocol(mechanism) ? mechanism : undefined;
  if (workload !== undefined && workload !== 'txn-list-append') return undefined;
  if (compose !== undefined) return commonProtocolOf(serversIn(context, [compose].flat()));
  return commonProtocolOf([{ image, ports: port === undefined ? [] : [port] }]);
}

function createSql(context: Context, name: string, flags: Flags, protocol: Protocol, port?: number): number {
  const { image = name, compose, nodes } = flags;
  const containers =
    compose === undefined
      ? fromSqlImage(protocol, image, read.wholeNumber(1, 99)(nodes ?? '1', '--nodes'), port)
      : fromCompose(context, { files: [compose].flat() }, nodes?.split(','), port, protocol);
  writeConfig(context, configText(name, sqlTemplate(protocol), containers));
  context.stdout.write(`Created ${configFile}. Choose its \`isolation\` and \`consistency\`, then run:\n${howToRun}\n`);
  return 0;
}

function createModule(context: Context, name: string, mechanism: string, template: ModuleTemplate): number {
  const file = moduleFileOf(name);
  const path = join(context.folder, file);
  if (lstatSync(path, { throwIfNoEntry: false }) !== undefined) {
    throw usageError(`The file \`${file}\` already exists.`, 'Choose another name for the service, or move the file.');
  }
  writeConfig(context, moduleConfigText(name, mechanism, template));
  writeFileSync(path, moduleText(template), { flag: 'wx' });
  const lines = [
    `Created ${file} and ${configFile}. Call your code in the first, give its settings in the second, then run:`,
    howToRun,
    'This tests Node.js code. For a service in containers, delete both files and add --image or --compose.',
  ];
  context.stdout.write(`${lines.join('\n')}\n`);
  return 0;
}

function createWithProgram(context: Context, name: string, flags: Flags, wanted: string, port?: number): number {
  const { image, compose, nodes, implements: mechanism = 'consensus', workload = 'register' } = flags;
  const language = languages.find((one) => one.name === wanted);
  if (language === undefined)
    throw read.noSuch(
      'language for --client',
      wanted,
      languages.map((one) => one.name),
    );
  if (mechanism !== 'consensus' || workload !== 'register') {
    throw usageError(
      `--client has no template for \`${flags.implements ?? workload}\`.`,
      'Leave that flag out, with --nodes 1 for a single store. Then give the same program to another contract or workload.',
    );
  }
  if (lstatSync(join(context.folder, programFolder), { throwIfNoEntry: false }) !== undefined)
    throw usageError(`\`${programFolder}\` already exists.`, 'Run this in a new folder, such as `chaos`.');
  const count = (): number => read.wholeNumber(1, 99)(nodes ?? '3', '--nodes');
  const ofImage = image === undefined ? undefined : fromImage(image, count(), port);
  const containers =
    compose === undefined
      ? (ofImage ?? fromBuild(name, language, count(), port))
      : fromCompose(context, { files: [compose].flat() }, nodes?.split(','), port);
  const hasLeader = flags.implements !== undefined || (flags.workload === undefined && containers.isCluster === true);
  writeConfig(context, programConfigText(name, withImage(language, image), containers, hasLeader));
  for (const [path, text] of programFiles(language)) {
    const file = join(context.folder, programFolder, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text, { flag: 'wx' });
  }
  const lines = [
    `Created ${configFile} and ${programFolder}/. Fill in ${programFolder}/${language.calls}, and adapt the containers and promises. Then run:`,
    `  sh ${programFolder}/build.sh`,
    `  npx pitchpole run ${name}/generated -w sim --search 2m`,
    'Results go into .pitchpole, which belongs in your .gitignore, as does bin.',
  ];
  context.stdout.write(`${lines.join('\n')}\n`);
  return 0;
}

function writeConfig({ folder }: Context, text: string): void {
  const file = join(folder, configFile);
  // A link to a missing file does not count as a config file.
  refuseForeign([file]);
  writeFileSync(file, text);
}

function workloadTemplate(workload: string): Template {
  const template = workloadTemplates.get(workload);
  if (template === undefined) {
    throw usageError(
      `There is no template for the workload \`${workload}\`.`,
      `Use one of ${[...workloadTemplates.keys()].join(', ')}. With \`actions\`, you write your own requests and invariants. For SQL transactions, use --implements postgres or mysql. For another built-in workload, start from \`register\` and implement the actions that docs/reference/workloads.md lists.`,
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
    throw read.noSuch('contract for the mechanism', mechanism, [
      ...contracts.keys(),
      ...storeTemplates.keys(),
      'postgres',
      'mysql',
    ]);
  return {
    imports: [functionNameOf(mechanism)],
    nodes: skeleton.nodes,
    fields: () => [...guessedPromises(mechanism), skeleton.fields].join('\n'),
  };
}

const usageError = (message: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-usage', message, hint });
