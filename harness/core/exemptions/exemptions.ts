/**
 * Every case in which a crash, an outage or a wrong answer of a service is not reported. An exemption that reaches too far causes
 * a false pass, so each has a row in `docs/reference/exemptions.md`, and a test on each side of its edge in `test/exemptions`.
 */
import { sumBy } from 'es-toolkit';
import { formatCount } from '../measure/format.ts';
import type { History } from '../model/types.ts';
import type { Checker } from '../model/verdict.ts';

export const exemptions = [
  // Exits, in `exits.ts` and `../measure/deaths.ts`
  'accepted-crash',
  'clean-exit',
  'restart-policy',
  'start-up-exit',
  'injected-error',
  'removed-member',
  'damaged-node',
  'killed-after-grace',
  // Outages, in `workloads/search/play` and `harness/run/recovery`
  'broken-links',
  'unpromised-delay',
  'tcp-backoff',
  'refusal-after-damage',
  'pid-file',
  'busy-host',
  // Wrong answers, in `workloads/contracts`
  'lagging-term',
  'forgotten-term',
  'unpromised-loss',
] as const;

export type Exemption = (typeof exemptions)[number];

/** How often each exemption was used. Those that were not are left out. */
export type ExemptionCounts = Readonly<Partial<Record<Exemption, number>>>;

/** The note that a world or a step records when it uses an exemption. Data: its name. */
export const exemptionNote = 'exemption';

export const notedExemptions = ({ events }: Pick<History, 'events'>): Exemption[] =>
  events.filter(({ kind, name }) => kind === 'note' && name === exemptionNote).map(({ data }) => data as Exemption);

export const countExemptions = (uses: readonly Exemption[]): ExemptionCounts | undefined =>
  addExemptions(uses.map((name) => ({ [name]: 1 })));

/** Undefined if none was used. */
export function addExemptions(all: readonly (ExemptionCounts | undefined)[]): ExemptionCounts | undefined {
  const given = all.filter((counts) => counts !== undefined);
  if (given.length === 0) return undefined;
  const totalOf = (name: Exemption): number => sumBy(given, (counts) => counts[name] ?? 0);
  const used = exemptions.filter((name) => totalOf(name) > 0);
  return used.length === 0 ? undefined : Object.fromEntries(used.map((name) => [name, totalOf(name)]));
}

/** "3 restart-policy, 1 tcp-backoff" */
export const describeExemptions = (counts: ExemptionCounts): string =>
  Object.entries(counts)
    .map(([name, count]) => `${formatCount(count)} ${name}`)
    .join(', ');

/**
 * Hides a part of the history from a rule, and counts the anomalies that the rule misses because of that.
 *
 * @param hide returns the same history if there is nothing to hide
 */
export const exempting = (name: Exemption, rule: Checker, hide: (history: History) => History): Checker => ({
  ...rule,
  check(history) {
    const visible = hide(history);
    const verdict = rule.check(visible);
    if (visible === history) return verdict;
    const hidden = rule.check(history).anomalies.length - verdict.anomalies.length;
    const counts = hidden > 0 ? addExemptions([verdict.exemptions, { [name]: hidden }]) : undefined;
    return counts === undefined ? verdict : { ...verdict, exemptions: counts };
  },
});
