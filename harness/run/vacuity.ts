/**
 * Runs that broke no rule because nothing was tested: no fault was injected though some were asked for, nothing got through to the
 * target, or no client reached it at all.
 */

import { serving } from '../core/measure/serving.ts';
import type { Scenario } from '../core/model/target.ts';
import { coreFault, type History } from '../core/model/types.ts';
import { together, type Verdict } from '../core/model/verdict.ts';
import { defined } from '../core/util/defined.ts';
import { HarnessError } from '../core/util/errors.ts';

/** What every run is asked: were its clients served? That they were is no verdict on the target, and is not told. */
export function unserved(
  history: History,
  ownSockets: boolean,
  { leastSuccess: least }: Pick<Scenario, 'leastSuccess'> = {},
): readonly Verdict[] {
  const options = { ownSockets, ...defined({ least }) };
  return [serving(options).check(history)].filter(({ valid }) => valid !== 'valid');
}

/**
 * Why the run proves nothing, where its verdicts convict nobody.
 *
 * @param idle why no fault was injected, where that is so
 */
export function vacuityOf(verdicts: readonly Verdict[], idle: string | undefined): string | undefined {
  if (together(verdicts) === 'invalid') return undefined;
  return idle ?? verdicts.find(({ checker, valid }) => checker === 'serving' && valid === 'unknown')?.summary;
}

/** Why none of the faults that were asked for hit; undefined where one did. */
export function whyNoFault({ faults, header }: History): string | undefined {
  const own = faults.filter(({ nemesis }) => nemesis !== coreFault);
  if (own.some(({ skipped }) => skipped === undefined)) return undefined;
  const [first] = own;
  if (first !== undefined) return `no fault was injected: ${first.nemesis} was skipped (${first.skipped})`;
  const lasted = header.load === undefined ? '' : ` within ${header.load.duration / 1e9} s`;
  return `no fault was injected${lasted}, and some were asked for: give the run more time (--duration)`;
}

/** How sockets, and the libraries around them, say that there was no connection to speak through. */
const unconnected =
  /ECONNREFUSED|ECONNRESET|EHOSTUNREACH|ENETUNREACH|ENOTFOUND|EAI_AGAIN|EPIPE|fetch failed|socket hang up|connection (was )?(refused|closed|reset)/i;

/**
 * @throws HarnessError where no operation of a whole run got through to a system that ran all the time: its client speaks to the
 *   wrong place, and nothing can be said of the system.
 */
export function refuseUnreachable({ header, operations, events }: History): void {
  const errors = operations.map(({ completion }) => (completion.type === 'ok' ? '' : completion.error));
  const crashed = events.some(({ kind }) => kind === 'crashed');
  if (errors.length === 0 || crashed || !errors.every((error) => unconnected.test(error))) return;
  throw new HarnessError({
    code: 'bad-input',
    message: `No client could connect to \`${header.target}\`: all ${errors.length} operations ended with \`${errors[0]}\`.`,
    hint: 'Look at the port: `connection.address(node, port)` gives the address of a port that the container publishes.',
  });
}
