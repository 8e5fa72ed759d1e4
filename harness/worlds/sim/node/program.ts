/** Unmodified Node.js programs for the simulator. */

import { relative, resolve } from 'node:path';
import type { Machine, Program } from '../programs/machine.ts';
import { runScript, type ScriptLine } from '../programs/script.ts';
import { imageOf } from './fs/image.ts';
import { nameOnDisk } from './fs/tree.ts';
import { type Launch, type NodeCommand, type NodeProgramOptions, type NodeSettings, prepareLaunch } from './options.ts';
import { outsideProcess } from './process.ts';
import { holdRealm } from './realm/realm.ts';
import { SimulatedProcess } from './simulated-process.ts';

/**
 * Runs an entry file, as `node entry args…` would.
 *
 * @throws HarnessError if the entry file is missing or a flag is not supported
 * @example nodeProgram({ root: 'services/api', entry: 'server.js', env: { PORT: '8080' } })
 */
export const nodeProgram = (options: NodeProgramOptions): Program => scriptProgram([{ run: options }], options);

/** Runs several commands in order, as a shell would. @param substitutions see `Machine.substitute` */
export function scriptProgram(
  commands: readonly ScriptLine<NodeCommand>[],
  settings: NodeSettings,
  substitutions: readonly string[] = [],
): Program {
  const descriptions: string[] = [];
  const steps = commands.map((step): ScriptLine<Program['start']> => {
    if (!('run' in step)) return step;
    const launch = prepareLaunch({ ...settings, ...step.run });
    descriptions.push(['node', relative(launch.cwd, launch.entry as string), ...launch.argv.slice(1)].join(' '));
    return { ...step, run: starter(launch) };
  });
  const program = programOf(descriptions.join(' && '), (machine) => {
    for (const text of substitutions) machine.substitute(text);
    return runScript(machine, steps);
  });
  return {
    ...program,
    reportsUncaught: true,
    nameOnDisk: (path) => nameOnDisk(imageOf(settings), path),
    pathOf: (name) => resolve(imageOf(settings).workingFolder, name),
  };
}

const starter = (launch: Launch) => (machine: Machine) => outsideProcess(() => new SimulatedProcess(machine, launch));

/**
 * A process without an entry file, in which the harness runs its clients. Code that was loaded normally sees the
 * simulated clock, timers, randomness and `fetch` during the events of this process. It never exits by itself, not even
 * after an uncaught error.
 */
export function harnessProgram(): Program {
  // Actions read pitchpole's own variables, as they do on containers.
  const env = { ...process.env } as Record<string, string>;
  return programOf('the clients', starter({ ...prepareLaunch({}), env, runsClients: true }));
}

function programOf(description: string, start: Program['start']): Program {
  let release: (() => void) | undefined;
  return {
    description,
    start(machine) {
      release ??= holdRealm();
      return start(machine);
    },
    close() {
      const held = release;
      release = undefined;
      held?.();
    },
  };
}
