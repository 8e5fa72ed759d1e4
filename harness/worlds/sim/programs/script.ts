/** Runs the steps of a start command in order, as its shell would. */
import type { Nanos } from '#harness/core/model/types';
import type { Child, Machine, Program, RunningProgram } from './machine.ts';

export type ScriptLine<Command> =
  | { readonly print: string }
  | { readonly sleep: Nanos }
  | {
      readonly run: Command;
      /** If it fails, the script goes on after this many more steps. Default: it ends with the same status. */
      readonly skips?: number;
    };

/** A signal goes to the running program, as if the shell had used `exec`, and no further step starts. */
export function runScript(machine: Machine, steps: readonly ScriptLine<Program['start']>[]): RunningProgram {
  const [first] = steps;
  if (steps.length === 1 && first !== undefined && 'run' in first) return first.run(machine);
  let child: Child | undefined;
  let isStopping = false;

  function runFrom(index: number, lastError?: unknown): void {
    const step = steps[index];
    if (step === undefined) machine.exit(0, lastError);
    else if ('sleep' in step) machine.after(step.sleep, () => runFrom(index + 1));
    else if ('print' in step) {
      machine.print('stdout', `${step.print}\n`);
      runFrom(index + 1);
    } else {
      child = machine.spawn(step.run, (status, error) => {
        child = undefined;
        const skips = status === 0 ? 0 : step.skips;
        if (skips === undefined || isStopping) machine.exit(status, error);
        else runFrom(index + 1 + skips, status === 0 ? error : undefined);
      });
    }
  }
  machine.after(0, () => runFrom(0));
  return {
    usesMicrotasks: false,
    enter: (event) => event(),
    signal(name) {
      isStopping = true;
      if (child === undefined) machine.exit(name);
      else child.signal(name);
    },
    dispose() {},
  };
}
