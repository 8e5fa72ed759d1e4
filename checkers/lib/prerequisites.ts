/** Keeps a checker from deciding about a service that does not give what it reads. */
import { refusingFollowers } from '../../harness/core/measure/followers.ts';
import { firstFaultAt } from '../../harness/core/measure/phases.ts';
import { metricOf } from '../../harness/core/measure/series.ts';
import type { History, Json } from '../../harness/core/model/types.ts';
import { abstained, type Checker, unknown } from '../../harness/core/model/verdict.ts';
import { isOfService } from './services.ts';

export interface Prerequisites {
  /** Something that no service has, as a noun phrase, such as "the note `load`". */
  readonly internal?: string;
  readonly metrics?: readonly string[];
  /** Fields of a node's state. */
  readonly state?: readonly string[];
  /** Fields of an operation's input, and of a successful one's output. */
  readonly input?: readonly string[];
  readonly output?: readonly string[];
  /** Settings that hold the checker's limits. Their defaults describe the built-in target, not the service. */
  readonly settings?: readonly string[];
  /** It counts every refused request against the service. */
  readonly everyNodeServes?: boolean;
  /** It needs the exact times of faults. */
  readonly simulator?: boolean;
}

export const withPrerequisites = (checker: Checker, prerequisites: Prerequisites): Checker => ({
  ...checker,
  check(history) {
    if (!isOfService(history)) return checker.check(history);
    if (prerequisites.simulator && history.header.world !== 'sim') {
      return abstained(checker.name, 'it runs only in the simulator');
    }
    const lacks = lacksOf(history, prerequisites);
    return lacks.length === 0 ? checker.check(history) : unknown(checker.name, `it needs ${lacks.join(', and ')}`);
  },
});

function lacksOf(history: History, prerequisites: Prerequisites): readonly string[] {
  const { internal, metrics, state, input, output, settings, everyNodeServes } = prerequisites;
  if (internal !== undefined) return [`${internal}, which a service does not have: remove the checker`];
  const { header, operations, observations } = history;
  const outputs = operations.flatMap(({ completion }) => (completion.type === 'ok' ? [completion.output] : []));
  const faultAt = firstFaultAt(history);
  const baseline = operations.filter(({ returnedAt = faultAt }) => returnedAt < faultAt);
  const idle = (everyNodeServes ? refusingFollowers(history, baseline) : []).filter(
    (node) => !baseline.some((operation) => operation.node === node && operation.completion.type === 'ok'),
  );
  const isMetric = (name: string): boolean => observations.some((sample) => metricOf(sample, name) !== undefined);
  return [
    ...missing(metrics, 'as a number from `inspect`', isMetric),
    ...missing(state, 'from `inspect`', isFieldOf(observations.map((sample) => sample.state))),
    ...missing(input, "in the operations' input", isFieldOf(operations.map((operation) => operation.input))),
    ...missing(output, "in the client's results", isFieldOf(outputs)),
    ...missing(settings, "in the service's `reference`", isFieldOf([header.variant])),
    ...(idle.length === 0 ? [] : [`every node to serve, but followers refuse requests (${idle.join(', ')})`]),
  ];
}

function missing(names: readonly string[] | undefined, where: string, isGiven: (name: string) => boolean): string[] {
  const absent = (names ?? []).filter((name) => !isGiven(name)).map((name) => `\`${name}\``);
  return absent.length === 0 ? [] : [`${absent.join(', ')} ${where}`];
}

const isFieldOf = (values: readonly Json[]) => (name: string) =>
  values.some((value) => typeof value === 'object' && value !== null && Object.hasOwn(value, name));
