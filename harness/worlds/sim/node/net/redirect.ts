import type { NodeProcess } from '../process.ts';
import { replaceInProcess } from '../replace.ts';

/** `replaceInProcess` for Node's internal objects, which have no type declarations. */
export const redirect = (
  holder: object,
  name: string,
  simulated: (owner: NodeProcess, ...parameters: never[]) => unknown,
): (() => void) =>
  replaceInProcess(holder as Record<string, unknown>, name, (owner, parameters) =>
    simulated(owner, ...(parameters as never[])),
  );
