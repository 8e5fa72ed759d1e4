/** Redirects a call of Compose. The run's containers have Compose's labels, so it finds them under the run's project name. */
import type { DockerCall, Redirection } from '../../../core/model/stack/docker-calls.ts';
import type { Additions } from './additions.ts';
import { composeFlags, composePortFlags, composeRunFlags, composeUpFlags, fileFlags, projectFlags } from './grammar.ts';
import { composeWords, type Project, projectOf } from './project.ts';
import { memberOf, onRunsEngine, printPort, refusal, type Stack } from './stack.ts';
import { allFlags, type Flag, flagsExcept, flagsNamed, leadingFlags, valuesOf, wordsOf } from './words.ts';

/** They touch no container and no volume. */
const harmless = ['build', 'config', 'convert', 'help', 'ls', 'pull', 'push', 'version'];
const onContainers = ['cp', 'events', 'exec', 'export', 'images', 'logs', 'port', 'ps', 'stats', 'top', 'wait'];
const lifecycle = ['create', 'down', 'kill', 'pause', 'restart', 'rm', 'start', 'stop', 'unpause'];

interface ComposeCall extends DockerCall {
  /** The flags before the subcommand that select the project. */
  readonly selection: readonly Flag[];
  /** The words after the subcommand. */
  readonly rest: readonly string[];
}

/** @param words those after `docker compose` */
export async function redirectCompose(
  stack: Stack,
  additions: Additions,
  given: DockerCall,
  words: readonly string[],
): Promise<Redirection> {
  const { flags, operands } = leadingFlags(words, composeFlags);
  const [command, ...after] = operands;
  const unchanged: Redirection = { kind: 'run', words: given.words };
  if (command === undefined || harmless.includes(command)) return unchanged;
  const rest = [...wordsOf(flagsNamed(flags, ['--dry-run'])), ...after];
  const call: ComposeCall = { ...given, selection: flagsNamed(flags, projectFlags), rest };
  const project = await projectOf(call, wordsOf(call.selection));
  if (project !== undefined && isUnrelated(stack, project)) return unchanged;
  if (project !== undefined) stack.projects.add(project.name);

  if (command === 'run') return run(stack, additions, call);
  if (command === 'up') return up(stack, additions, call);
  if (command === 'port') {
    const [service, port] = allFlags(rest, composePortFlags).operands;
    const member = memberOf(stack, service);
    if (member !== undefined && port !== undefined) return printPort(stack, member, port);
  }
  if (onContainers.includes(command))
    return onRunsEngine([...composeWords(call), '--project-name', stack.name, command, ...rest]);
  if (lifecycle.includes(command)) return { kind: 'skip', command: `docker compose ${command}` };
  throw refusal(`\`docker compose ${command}\` cannot be applied to the run's stack.`, 'Remove it from the command.');
}

/** Another name is not enough, because `-p` and a second file often give the same stack one. */
const isUnrelated = (stack: Stack, { name, services }: Project): boolean =>
  name !== stack.name &&
  !stack.projects.has(name) &&
  Object.keys(services).length > 0 &&
  Object.keys(services).every((service) => memberOf(stack, service) === undefined);

async function run(stack: Stack, additions: Additions, call: ComposeCall): Promise<Redirection> {
  const { flags, operands } = leadingFlags(call.rest, composeRunFlags);
  const namedVolume = valuesOf(flags, ['-v', '--volume']).find((value) => /^\w[\w.-]*:/.test(value));
  if (namedVolume !== undefined) {
    const message = `\`docker compose run -v ${namedVolume}\` would mount a volume from outside the run.`;
    throw refusal(message, 'List it under `volumes` of the service.');
  }
  const project = await requireProject(stack, call, operands.slice(0, 1));
  return withFile(stack, call, await additions.fileFor(project, operands[0]), 'run', flags, operands);
}

/** Starts only the services that the run lacks, such as those of a profile. */
async function up(stack: Stack, additions: Additions, call: ComposeCall): Promise<Redirection> {
  const { flags, operands } = allFlags(call.rest, composeUpFlags);
  const project = await requireProject(stack, call, operands);
  const isAdded = (service: string): boolean => memberOf(stack, service) === undefined;
  const added = Object.keys(project.services).filter(isAdded);
  if (added.length > 0)
    return withFile(stack, call, await additions.fileFor(project), 'up', flags, operands.filter(isAdded));
  const [wait] = flagsNamed(flags, ['--exit-code-from', '--abort-on-container-exit', '--abort-on-container-failure']);
  if (wait === undefined) return { kind: 'skip', command: 'docker compose up' };
  throw refusal(
    `\`docker compose up ${wait.name}\` waits for a service that pitchpole has already started.`,
    'Give the service of the tests a profile, and start it with `docker compose run`.',
  );
}

/** A call that names no file gets those of the run, if they have its services. */
async function requireProject({ members }: Stack, call: ComposeCall, services: readonly string[]): Promise<Project> {
  const own = wordsOf(call.selection);
  const namesFiles =
    flagsNamed(call.selection, fileFlags).length > 0 || call.variables.COMPOSE_FILE !== process.env.COMPOSE_FILE;
  for (const flags of namesFiles ? [own] : [[...members[0].origin.flags, ...own], own]) {
    const project = await projectOf(call, flags, services);
    if (project !== undefined) return project;
  }
  const check = ['docker compose', ...own, 'config', ...services].join(' ');
  throw refusal(
    'Compose cannot resolve the services of this call.',
    `See why with \`${check}\`, in version 2.20 or later.`,
  );
}

function withFile(
  { name, members }: Stack,
  call: ComposeCall,
  file: string,
  command: string,
  flags: readonly Flag[],
  operands: readonly string[],
): Redirection {
  return onRunsEngine([
    ...composeWords(call),
    ...['--project-name', name, '--file', file],
    // A secret may come from a variable in `.env`.
    ...['--project-directory', members[0].origin.folder, ...wordsOf(flagsNamed(call.selection, ['--env-file']))],
    command,
    ...wordsOf(flagsExcept(flags, ['--remove-orphans'])),
    ...operands,
  ]);
}
