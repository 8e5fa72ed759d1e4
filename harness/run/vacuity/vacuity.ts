/**
 * Detects vacuous runs, which violate nothing because they tested nothing: no requested fault was injected, too few
 * operations succeeded, or no client reached the target.
 */

import { serviceOf } from '../../core/faults/topology.ts';
import { coverageOf } from '../../core/measure/coverage.ts';
import { formatCount, formatDuration } from '../../core/measure/format.ts';
import { routeOf } from '../../core/measure/no-recovery.ts';
import { hasErrorKind } from '../../core/measure/outcomes.ts';
import { firstFaultAt } from '../../core/measure/phases.ts';
import { serving } from '../../core/measure/serving.ts';
import { whyNoSituation } from '../../core/measure/situation.ts';
import { stepInputOf } from '../../core/model/flow-step.ts';
import { unknownHostNote } from '../../core/model/stack/stub.ts';
import type { Scenario, Workload } from '../../core/model/target.ts';
import { coreFault, type History, substitutionNote } from '../../core/model/types.ts';
import { measured, valid as passed, together, type Verdict } from '../../core/model/verdict.ts';
import { defined } from '../../core/util/defined.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { type CrashPolicy, crashVerdicts } from '../crashes.ts';

/** Runs the checks that apply to every run. A pass says nothing about the target, so it is omitted. */
export function servingVerdicts(
  history: History,
  ownSockets: boolean,
  scenario: CrashPolicy & Pick<Scenario, 'leastSuccess'> = {},
): readonly Verdict[] {
  const options = {
    ownSockets,
    reportsRecovery: scenario.steps?.recover === undefined,
    ...defined({ least: scenario.leastSuccess }),
  };
  // Many probes are meant to be refused. Their test says by itself which steps did not work.
  const isProbed = history.operations.some((operation) => stepInputOf(operation)?.isProbe);
  return [...crashVerdicts(history, scenario), ...(isProbed ? [] : [serving(options).check(history)])].filter(
    ({ valid }) => valid !== 'valid',
  );
}

/** Adds a measurement of what the faults covered, except to a run that it would turn from inconclusive into a pass. */
export function withCoverage(verdicts: readonly Verdict[], history: History): readonly Verdict[] {
  const summary = verdicts.every(({ abstained }) => abstained) ? undefined : coverageOf(history);
  return summary === undefined ? verdicts : [...verdicts, measured(passed('coverage', summary))];
}

/** Adds the hosts that the application asked for in vain. They may explain a failure, or be harmless, like telemetry. */
export function withUnknownHosts(verdicts: readonly Verdict[], { events }: History): readonly Verdict[] {
  const hosts = events
    .filter(({ kind, name }) => kind === 'note' && name === unknownHostNote)
    .map(({ node, data }) => `${data} (asked for by ${serviceOf(node)})`);
  if (hosts.length === 0 || verdicts.every(({ abstained }) => abstained)) return verdicts;
  const summary = `No stub answers for ${hosts.sort().join(', ')}. Nothing leaves the run: add to \`stubs\` what the application needs.`;
  return [...verdicts, measured(passed('unknown-hosts', summary))];
}

/** Adds what the simulator has replaced. The verdicts hold for the program with these changes. */
export function withSubstitutions(verdicts: readonly Verdict[], { events }: History): readonly Verdict[] {
  const texts = events
    .filter(({ kind, name }) => kind === 'note' && name === substitutionNote)
    .map(({ node, data }) => `in ${serviceOf(node)}, ${data}`);
  if (texts.length === 0 || verdicts.every(({ abstained }) => abstained)) return verdicts;
  const summary = `Not as on containers: ${[...new Set(texts)].sort().join('; ')}.`;
  return [...verdicts, measured(passed('substitutions', summary))];
}

/**
 * The reason why the run is vacuous, unless a checker found a violation.
 *
 * @param idle the result of `whyNoFault` or `whyTooLittle`
 * @param isApplication what its actions and invariants leave open may be a rare bug, which other seeds must not outvote
 * @param isService so may a user's service that has served too little, or has stopped serving
 */
export function vacuityOf(
  verdicts: readonly Verdict[],
  idle: string | undefined,
  { isApplication = false, isService = false } = {},
): string | undefined {
  if (together(verdicts) === 'invalid') return undefined;
  if (isApplication && verdicts.some(({ checker, valid }) => checker !== 'serving' && valid === 'unknown'))
    return undefined;
  const unserved = verdicts.find(({ checker, valid }) => checker === 'serving' && valid === 'unknown')?.summary;
  return whyNoSituation(verdicts) ?? idle ?? (isService ? undefined : unserved);
}

/** Why none of the requested faults was injected, or undefined if one was. */
export function whyNoFault({ faults, header }: History): string | undefined {
  const own = faults.filter(({ nemesis }) => nemesis !== coreFault);
  if (own.some(({ skipped }) => skipped === undefined)) return undefined;
  const [first] = own;
  if (first !== undefined) return `no fault was injected: ${first.nemesis} was skipped (${first.skipped})`;
  const within = header.load === undefined ? '' : ` within ${formatDuration(header.load.duration)}`;
  return `no fault was injected${within}: increase --duration`;
}

/** @throws HarnessError if no operation could connect and neither a fault nor a crash explains it, so the address is wrong */
export function refuseUnreachable(history: History): void {
  const { header, operations, events, endedAt } = history;
  const { completion: first, returnedAt = endedAt } = operations[0] ?? {};
  if (first === undefined || first.type === 'ok' || events.some(({ kind }) => kind === 'crashed')) return;
  if (firstFaultAt(history) <= returnedAt) return;
  if (!operations.every(({ completion }) => hasErrorKind(completion, 'unreachable'))) return;
  throw new HarnessError({
    code: 'bad-input',
    message: `No client could connect to \`${header.target}\`: all ${formatCount(operations.length)} operations ended with \`${first.error}\`.`,
    hint: 'Check the port. `connection.address(node, port)` returns the address of a port that the container publishes.',
  });
}

/** Fewer operations may all belong to actions without a backend. */
const minForRoutes = 50;

/** @throws HarnessError if the workload's `routedBy` names no field of any input, so that the recovery check would ignore it */
export function refuseUnknownRoute({ name, routedBy }: Workload, { operations }: History): void {
  if (routedBy === undefined || operations.length < minForRoutes) return;
  if (operations.some((operation) => routeOf(operation, routedBy) !== undefined)) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `The workload \`${name}\` has \`routedBy: '${routedBy}'\`, but no operation's input has a string field of that name.`,
    hint: 'Name the field that selects the backend, or remove `routedBy`.',
  });
}
