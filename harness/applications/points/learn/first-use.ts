/** Finds the rows that only the very first request creates, such as the settings of a site or the profile of a user. */

import { isWrite } from '#harness/core/calls/effects';
import { groupsOf } from '#harness/core/util/groups';
import { isAccepted } from '#harness/service/actions/answers';
import { isInsert, type NumberedCall, tableOf } from '../calls/traffic.ts';
import type { FlowRunner } from '../execute/flows.ts';
import type { FlowPoint, StepProfile } from '../model.ts';
import { racePoints } from '../plan/races.ts';

/** Sends nothing. It compares the first request of each step with the other runs without faults, so call it right after those. */
export function firstUsePoints(flows: FlowRunner): readonly FlowPoint[] {
  const { executor } = flows;
  const inserts = executor.answeredSince(0).filter((call) => isInsert(call) && isWrite(call));
  const once = groupsOf(inserts, ({ label }) => label).flatMap((same) => (same.length === 1 ? same[0].id : []));
  return groupsOf(executor.requests(), ({ action }) => action).flatMap(([operation]) => {
    const [step, calls] = [operation.action, executor.callsDuring(operation)];
    const wasMissed = (insert: NumberedCall): boolean =>
      calls.slice(0, calls.indexOf(insert)).some((call) => tableOf(call) === tableOf(insert));
    const insert = calls.find((call) => once.includes(call.id) && wasMissed(call));
    if (insert === undefined || !isAccepted(operation)) return [];
    const profile: StepProfile = { step, calls, operation, tables: new Set(), like: step };
    const variant = { name: 'first-use', before: step, setup: { unread: flows.stepsAround(step) } } as const;
    return racePoints({ steps: [profile, profile], variant }, 0, calls, [{ batch: [insert] }]).map((point) => ({
      ...point,
      needsNewStack: true,
    }));
  });
}
