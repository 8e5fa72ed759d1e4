/** File system errors in the shape that Node.js gives them. */
import { getSystemErrorMap } from 'node:util';

const systemErrors = new Map([...getSystemErrorMap()].map(([errno, [code, text]]) => [code, { errno, text }]));

/** Fails the current system call. `systemCall` adds the details. The simulated disk reports its faults in this form too. */
export function fail(code: string): never {
  throw new Error(`${code}:`);
}

/** Runs `action`, and reports its failure as an error of the call `syscall` on the given paths. */
export function systemCall<T>(syscall: string, [path, dest]: readonly string[], action: () => T): T {
  try {
    return action();
  } catch (error) {
    const code = /^E[A-Z]+(?=:)/.exec((error as Error).message)?.[0] ?? '';
    const known = systemErrors.get(code);
    if (known === undefined) throw error;
    const paths = `${path === undefined ? '' : ` '${path}'`}${dest === undefined ? '' : ` -> '${dest}'`}`;
    const details = { errno: known.errno, code, syscall, ...(path !== undefined && { path }), ...(dest && { dest }) };
    throw Object.assign(new Error(`${code}: ${known.text}, ${syscall}${paths}`), details);
  }
}
