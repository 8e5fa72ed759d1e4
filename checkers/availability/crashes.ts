/**
 * A node whose own code threw has crashed. Nodes that a nemesis killed are `killed`, not `crashed`, and are no concern of this
 * checker.
 *
 * Who dies of a full disk or of a failed fsync is acquitted, and told of. `harness/core/measure/deaths.ts` says what
 * excuses whom; where it cannot tell, neither can this.
 */
import { type Death, deathsOf } from '../../harness/core/measure/deaths.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../harness/core/model/verdict.ts';

const name = 'crashes';

export const crashes = (): Checker => ({
  name,
  check(history) {
    const deaths = deathsOf(history);
    const groups = (of: Death['of']): readonly Group[] => firstOfEach(deaths.filter((death) => death.of === of));
    const [bugs, unclear, excused] = [groups('bug'), groups('unclear'), groups('fault')];
    const alsoDied = excused.map((group) => `; ${sentenceOf(group)}`).join('');
    if (bugs.length > 0) {
      const anomalies = bugs.map((group) => ({
        name: 'node-crashed',
        because: sentenceOf(group),
        operations: [],
        at: group.event.at,
      }));
      const crashed = deaths.filter(({ of }) => of === 'bug').length;
      return invalid(name, anomalies, `${crashed} crashes. ${anomalies[0]?.because}${alsoDied}`);
    }
    const [first] = unclear;
    if (first !== undefined) return unknown(name, `${sentenceOf(first)}${alsoDied}`);
    return valid(name, `no node crashed by itself${alsoDied}`);
  },
});

type Group = Death & { readonly times: number };

/** The same error on the same node is one script, however often it was restarted into it. */
function firstOfEach(deaths: readonly Death[]): readonly Group[] {
  const groups = new Map<string, { -readonly [Field in keyof Group]: Group[Field] }>();
  for (const death of deaths) {
    const id = `${death.event.node} ${death.fault?.nemesis} ${death.event.name}`;
    const group = groups.get(id);
    if (group) group.times++;
    else groups.set(id, { ...death, times: 1 });
  }
  return [...groups.values()];
}

function sentenceOf({ event, of, fault, times }: Group): string {
  const how = {
    bug: 'crashed',
    fault: `died of ${fault?.nemesis}`,
    unclear: `died of ${fault?.nemesis} or of a bug`,
  }[of];
  return `${event.node} ${how}${times > 1 ? ` ${times} times` : ''}: ${event.name ?? 'no reason given'}`;
}
