/**
 * Checks that no node crashed. A node that a nemesis killed has not crashed.
 *
 * An exit caused by an injected error, such as a full disk or a failed fsync, is reported but passes. If the cause is
 * unclear, the result is inconclusive. The rules are in `harness/core/measure/deaths.ts`.
 *
 * Anomaly: `node-crashed`.
 */
import { type ExitPolicy, unexemptDeaths } from '../../harness/core/exemptions/exits.ts';
import { describeExit, identityOfCrash, signatureOf } from '../../harness/core/exemptions/fatal-exits.ts';
import { type Death, deathsOf } from '../../harness/core/measure/deaths.ts';
import type { Checker, Verdict } from '../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../harness/core/model/verdict.ts';

const name = 'crashes';

export const crashes = (): Checker => ({ name, check: (history) => verdictOn(deathsOf(history)) });

/** The same for a contract, whose promises allow further exits. */
export const crashesUnder = (policy: ExitPolicy): Checker => ({
  name,
  check: (history) => verdictOn(unexemptDeaths(history, policy)),
});

function verdictOn(deaths: readonly Death[]): Verdict {
  const groups = (of: Death['of']): readonly Group[] => firstOfEach(deaths.filter((death) => death.of === of));
  const [bugs, unclear, expected] = [groups('bug'), groups('unclear'), groups('fault')];
  const alsoDied = expected.map((group) => `; ${sentenceOf(group)}`).join('');
  if (bugs.length > 0) {
    const anomalies = bugs.map((group) => ({
      name: 'node-crashed',
      because: sentenceOf(group),
      operations: [],
      at: group.event.at,
      ...identityOfCrash(signatureOf(group.event)),
    }));
    const crashed = deaths.filter(({ of }) => of === 'bug').length;
    const count = crashed === 1 ? '1 crash' : `${crashed} crashes`;
    return invalid(name, anomalies, `${count}. ${anomalies[0]?.because}${alsoDied}`);
  }
  const [first] = unclear;
  if (first !== undefined) return unknown(name, `${sentenceOf(first)}${alsoDied}`);
  return valid(name, `no unexpected crashes${alsoDied}`);
}

type Group = Death & { readonly times: number };

/** Groups repeats of the same error on the same node, as in a restart loop. */
function firstOfEach(deaths: readonly Death[]): readonly Group[] {
  const groups = new Map<string, { -readonly [Field in keyof Group]: Group[Field] }>();
  for (const death of deaths) {
    const id = `${death.event.node} ${death.fault?.nemesis} ${describeExit(death.event)}`;
    const group = groups.get(id);
    if (group) group.times++;
    else groups.set(id, { ...death, times: 1 });
  }
  return [...groups.values()];
}

function sentenceOf({ event, of, fault, times }: Group): string {
  const how = {
    bug: 'crashed',
    fault: `exited because of ${fault?.nemesis}`,
    unclear: `exited because of ${fault?.nemesis} or a bug`,
  }[of];
  return `${event.node} ${how}${times > 1 ? ` ${times} times` : ''}: ${describeExit(event)}`;
}
