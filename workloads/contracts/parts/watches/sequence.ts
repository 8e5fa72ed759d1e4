/** The rules about the events that a watch did receive. */
import { countWhile, largestSoFar } from '#harness/core/util/sorted';
import { type Breach, eventText, watchName } from './breach.ts';
import { type Evidence, type Fact, idOfEvent } from './evidence.ts';

/** An event needs a request that may have taken effect, and all watches must agree on it. */
export function inventedEvents({ watches, facts }: Evidence): Breach[] {
  const byId = new Map(facts.map((fact) => [idOfEvent(fact), fact]));
  return watches.flatMap((watch) =>
    watch.events.flatMap((event, position): Breach | [] => {
      const fact = byId.get(idOfEvent(event)) as Fact;
      const common = { name: 'watch-invented', watch, position } as const;
      if (event.value !== fact.value) {
        const what = `received ${eventText(event)}, but ${watchName(fact.watch)} received ${eventText(fact)}`;
        return { ...common, what, remark: 'another watch has another value', proof: [fact.watch.operation] };
      }
      if (fact.causes.length > 0 || fact.watch !== watch) return [];
      const what = `received ${eventText(event)}, which no request can have caused`;
      return { ...common, what, remark: 'nobody made this change', proof: [] };
    }),
  );
}

export const misplacedEvents = ({ watches }: Evidence): Breach[] =>
  watches.flatMap((watch) => {
    const seen = new Set<string>();
    let highest = Number.NEGATIVE_INFINITY;
    return watch.events.flatMap((event, position): Breach | [] => {
      const [isRepeated, before] = [seen.has(idOfEvent(event)), highest];
      seen.add(idOfEvent(event));
      highest = Math.max(highest, event.version);
      const breach = (name: Breach['name'], remark: string): Breach => ({
        name,
        watch,
        position,
        remark,
        what: `received ${eventText(event)} ${remark}`,
        proof: [],
      });
      if (isRepeated) return breach('watch-repeat', 'a second time');
      if (event.version < watch.first) return breach('watch-repeat', `although it began at version ${watch.first}`);
      return event.version < before ? breach('watch-order', `after version ${before}`) : [];
    });
  });

/** A change that was over before another was requested has no higher version. */
export function eventsAgainstTime({ facts }: Evidence): Breach[] {
  const caused = facts.filter(({ causes }) => causes.length > 0);
  const highestBefore = highestFactBefore(caused);
  return caused.flatMap((fact): Breach | [] => {
    const earlier = highestBefore(fact.earliest);
    if (earlier === undefined || earlier.version <= fact.version) return [];
    return {
      name: 'watch-order',
      watch: fact.watch,
      position: fact.watch.events.findIndex((event) => idOfEvent(event) === idOfEvent(fact)),
      what: `received ${eventText(fact)}, which was requested only after ${eventText(earlier)} had happened`,
      remark: `made after version ${earlier.version}`,
      proof: [...earlier.causes.slice(-1), ...fact.causes.slice(0, 1)],
    };
  });
}

/** Returns a function that gives the event with the highest version among those that had surely happened before a time. */
export function highestFactBefore(facts: readonly Fact[]): (time: number) => Fact | undefined {
  const byEnd = facts.toSorted((a, b) => a.latest - b.latest);
  const highest = largestSoFar(byEnd, ({ version }) => version);
  return (time) => highest[countWhile(byEnd, ({ latest }) => latest < time) - 1];
}
