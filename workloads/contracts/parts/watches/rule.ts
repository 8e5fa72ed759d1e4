/**
 * Checks watches by the guarantees that etcd documents (https://etcd.io/docs/v3.6/learning/api_guarantees/#watch-apis): events are
 * ordered and unique, none is dropped between two others, and a watch can be resumed from a version. How soon an event
 * arrives is not checked. This history fails with `watch-gap`:
 *
 *     write a 1  ok
 *     write b 2  ok
 *     write c 3  ok
 *     watch      a = 1 at version 7, c = 3 at version 9
 */
import { sumBy } from 'es-toolkit';
import { counted } from '#harness/core/measure/format';
import { abstained, type Checker, invalid, valid } from '#harness/core/model/verdict';
import { groupsOf } from '#harness/core/util/groups';
import { anomalyOf, type Breach } from './breach.ts';
import { evidenceOf } from './evidence.ts';
import { missingEvents, unseenChanges } from './gaps.ts';
import { eventsAgainstTime, inventedEvents, misplacedEvents } from './sequence.ts';

const name = 'watches';

export const watches: Checker = {
  name,
  check({ operations }) {
    if (!operations.some(({ action }) => action === 'watch')) return abstained(name, 'there was no watch');
    const evidence = evidenceOf(operations);
    const events = sumBy(evidence.watches, (watch) => watch.events.length);
    if (events === 0) return abstained(name, 'no watch received an event');
    const rules = [inventedEvents, misplacedEvents, eventsAgainstTime, missingEvents, unseenChanges];
    const breaches: Breach[] = rules.flatMap((rule) => rule(evidence));
    const anomalies = groupsOf(breaches, (breach) => breach.name).map((same) => anomalyOf(same));
    const summary = `${counted(events, 'event')} in ${counted(evidence.watches.length, 'stream')}`;
    const [first] = anomalies;
    return first === undefined ? valid(name, summary) : invalid(name, anomalies, `${summary}. ${first.because}`);
  },
};
