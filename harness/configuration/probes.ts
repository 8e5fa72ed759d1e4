/** Turns the probes of a deployment into patterns, so that they are run, stored, reported and replayed like any other test. */
import { injectedFaults, loadOperations } from '../core/measure/phases.ts';
import type { Deployment, Probe } from '../core/model/configuration.ts';
import { type Guarantee, guarantees } from '../core/model/configuration-report.ts';
import type { Pattern, Scenario, Target } from '../core/model/target.ts';
import type { History } from '../core/model/types.ts';
import { type Checker, unknown, valid } from '../core/model/verdict.ts';

export interface PlannedProbe {
  readonly guarantee: Guarantee;
  readonly probe: Probe;
  readonly pattern: Pattern;
}

const titles: Readonly<Record<Guarantee, string>> = {
  'failover-loss': 'Acknowledged writes survive a failover',
  'power-loss': 'Acknowledged writes survive a power loss',
  'stale-reads': 'Reads are as fresh as the configuration promises',
  duplicates: 'A request takes effect at most once',
  recovery: 'The system recovers from a failure',
};

/** The ID of the pattern that tests one part of a configuration, such as `redis/config-power-loss`. */
export const configPatternId = (target: string, part: Guarantee | 'start'): string => `${target}/config-${part}`;

/** Every ID that a run with a configuration can have. */
export const configPatternIds = (target: string): string[] =>
  (['start', ...guarantees] as const).map((part) => configPatternId(target, part));

export function planProbes(target: Target, wanted: Deployment['guarantees']): PlannedProbe[] {
  const probes = guarantees.flatMap((guarantee) => {
    const probe = wanted[guarantee];
    return 'scenario' in probe ? [{ guarantee, probe }] : [];
  });
  const patterns = new Map<Scenario, Pattern>();
  return probes.map(({ guarantee, probe }) => {
    const { nodes: _, ...scenario } = probe.scenario;
    const sharing = probes.filter((other) => other.probe.scenario === probe.scenario).map((other) => other.guarantee);
    const checkers = [
      ...scenario.checkers,
      ...(sharing.includes('failover-loss') || sharing.includes('power-loss') ? [writesBeforeFault] : []),
      ...(sharing.includes('failover-loss') && target.leads !== undefined ? [leaderChanged] : []),
    ];
    const pattern = patterns.get(probe.scenario) ?? {
      id: configPatternId(target.name, guarantee),
      title: titles[guarantee],
      worlds: ['docker'],
      controls: [{ name: guarantee, about: probe.about, scenario: { ...scenario, checkers } }],
    };
    patterns.set(probe.scenario, pattern);
    return { guarantee, probe, pattern };
  });
}

/** Fewer writes say too little about what a fault loses. */
const minWrites = 10;

const faultOf = (history: History) => injectedFaults(history)[0];

const writesBeforeFault: Checker = {
  name: 'writes-before-fault',
  check(history) {
    const from = faultOf(history)?.from ?? 0;
    const { length } = loadOperations(history).filter(
      ({ action, completion, returnedAt = Infinity }) =>
        action !== 'read' && completion.type === 'ok' && returnedAt < from,
    );
    const text = `${length} writes were acknowledged before the fault`;
    return length >= minWrites ? valid(this.name, text) : unknown(this.name, `only ${text}`);
  },
};

/** Without a failover, "nothing was lost" says nothing about one. */
const leaderChanged: Checker = {
  name: 'failover',
  check(history) {
    const from = faultOf(history)?.from ?? 0;
    const leading = history.observations.filter(({ leads }) => leads !== undefined);
    const before = new Set(leading.filter(({ at }) => at < from).map(({ node }) => node));
    const next = leading.find(({ at, node }) => at >= from && !before.has(node));
    if (next === undefined) return unknown(this.name, 'no other node took over, so a failover was not tested');
    // Until a former leader steps down, it still serves the writes that it is going to discard.
    const lastSeen = new Map(history.observations.map(({ node, leads }) => [node, leads !== undefined]));
    const leaders = [...lastSeen].filter(([, leads]) => leads).map(([node]) => node);
    return leaders.length > Math.max(1, before.size)
      ? unknown(this.name, `the failover was not complete at the end: ${leaders.join(', ')} were all leaders`)
      : valid(this.name, `${next.node} took over`);
  },
};
