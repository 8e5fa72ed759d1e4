/** Explains why a node that listens on some port is still unreachable, and decides how long a port may stay closed. */
import type { ErrorCode } from '../core/util/errors.ts';

export interface StartupProblem {
  readonly code: ErrorCode;
  readonly reason: string;
  readonly hint: string;
}

export interface OpenPort {
  readonly port: number;
  /** It is bound to loopback only. */
  readonly local: boolean;
}

export function misplaced(open: readonly OpenPort[], mainPort: number | undefined): StartupProblem | undefined {
  const here = open.filter(({ port }) => port === mainPort);
  if (open.length === 0 || here.some(({ local }) => !local)) return undefined;
  if (here.length > 0) {
    const reason = `it listens on port ${mainPort} on loopback only, which is unreachable from outside its container`;
    return { code: 'bad-usage', reason, hint: 'Make it listen on 0.0.0.0.' };
  }
  const others = [...new Set(open.map(({ port }) => port))].sort((a, b) => a - b);
  const reason = `it listens on port ${others.join(' and ')} instead of ${mainPort}`;
  const hint = `Put the client port first in the \`ports\` of \`container\`, such as [${others[0]}], or make the node listen on ${mainPort}.`;
  return { code: 'bad-usage', reason, hint };
}

/** Those of Delve, the JVM, debugpy and Node.js. */
const debuggerPorts = [2345, 5005, 5678, 9229];

/**
 * A Compose service may list a port that it never opens. If clients do not use the service, start-up waits only this long for its
 * first port.
 */
export const portPatienceMs = (ports: readonly number[], isAnotherOpen: boolean): number =>
  isAnotherOpen || ports.every((port) => debuggerPorts.includes(port)) ? 3_000 : 30_000;
