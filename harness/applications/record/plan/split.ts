/** Splits a recording into independent flows by the values that pass between its requests, and merges flows of equal shape. */
import { groupBy, groupsOf } from '#harness/core/util/groups';
import { isIdName, isIncidentalHeader, looksGenerated, operationOf, routeOf } from './hints.ts';
import type { Body, Plan, PlannedRequest, Slot } from './model.ts';
import { decisionFor, firstPlan, isUsable, messageOf, slotsOf } from './plan.ts';
import { isFromBrowser, type Request } from './requests.ts';
import { stepsFor } from './steps.ts';

/** The requests of one flow. */
export interface Task {
  readonly requests: readonly Request[];
  /** How many tests have this shape. */
  readonly count: number;
  /** Other tests had used its fixtures before, so counters and lists may differ in a replay. */
  readonly isPart: boolean;
  /** The same with the writes before it, in case that it needs one of them without sharing a value. */
  readonly widened: readonly Request[];
}

/** With more writes than this, a group of requests is taken for several tests. */
const writesPerTask = 12;
/** How many requests back a number such as that in `reviewers: [1]` may have been given out as an ID. */
const maxIdAge = 20;

type Needs = ReadonlyMap<PlannedRequest, readonly PlannedRequest[]>;

const writesIn = (steps: readonly PlannedRequest[]): PlannedRequest[] => steps.filter(({ isWrite }) => isWrite);
const inOrder = (steps: Iterable<PlannedRequest>): PlannedRequest[] =>
  [...new Set(steps)].sort((a, b) => a.index - b.index);

export function tasksIn(requests: readonly Request[]): Task[] {
  const steps = stepsFor(requests);
  const plan = { ...firstPlan(steps), droppedHeaders: ['referer'] };
  const needs = needsIn(plan);
  function withFixtures(group: readonly PlannedRequest[]): PlannedRequest[] {
    const all = new Set(group);
    for (const step of all) for (const needed of needs.get(step) ?? []) all.add(needed);
    return inOrder(all);
  }
  const flows = split(steps, needs).map(withFixtures);
  // A fixture that gives no value to any test, such as a setting, may still matter to all of them.
  const covered = new Set(flows.flat());
  const unused = writesIn(steps).filter((step) => !covered.has(step));
  const whole = flows.map((flow) =>
    withFixtures([...flow, ...unused.filter(({ index }) => index < (flow.at(-1)?.index ?? 0))]),
  );
  return groupsOf(whole, (flow) => shapeOf(plan, flow)).map(({ 0: flow, length }) => {
    const others = writesIn(steps).filter((step) => !flow.includes(step) && step.index < (flow.at(-1)?.index ?? 0));
    const widened = withFixtures([...flow, ...others.slice(-writesPerTask)]);
    return { requests: flow, count: length, isPart: others.length > 0, widened };
  });
}

function needsIn(plan: Plan): Needs {
  const { steps } = plan;
  const byIndex = new Map(steps.map((step) => [step.index, step]));
  /** By the slot that first had a name. Two tests may each create something of the same name. */
  const makers = new Map<Slot, PlannedRequest>();
  function producerOf(slot: Slot, step: PlannedRequest): PlannedRequest | undefined {
    const { origin, choice } = decisionFor(plan, slot);
    if (choice.kind === 'taken') return byIndex.get(choice.source.step);
    const first = byIndex.get(origin.step) as PlannedRequest;
    if (choice.kind === 'fresh') {
      const isMadeAgain =
        slot.part === 'body' && slot.field === origin.field && routeOf(step.exchange) === routeOf(first.exchange);
      if (isMadeAgain && !looksGenerated(slot.recorded)) makers.set(origin, step);
      return makers.get(origin) ?? first;
    }
    const ids = slot.choices.flatMap((one) =>
      one.kind === 'taken' &&
      isIdName(String(one.source.path.at(-1))) &&
      !one.source.cut &&
      isUsable(plan, one, slot.step)
        ? (byIndex.get(one.source.step) ?? [])
        : [],
    );
    return ids.find(
      ({ isWrite, index }) => isWrite && step.index - index < maxIdAge && writesIn(steps).length <= writesPerTask,
    );
  }
  function entranceOf({ session, index }: PlannedRequest): PlannedRequest[] {
    const earlier = steps.filter((one) => session !== undefined && one.session === session && one.index < index);
    return [...earlier.slice(0, 1), ...earlier.filter(({ exchange }) => /pass|pwd/i.test(exchange.body)).slice(-1)];
  }
  return new Map(
    steps.map((step) => {
      const producers = slotsOf(plan, [step]).flatMap((slot) => producerOf(slot, step) ?? []);
      return [step, [...producers, ...entranceOf(step)].filter((one) => one !== step)];
    }),
  );
}

/** Takes more and more of the first writes for shared fixtures, until the rest falls apart. */
function split(steps: readonly PlannedRequest[], needs: Needs): (readonly PlannedRequest[])[] {
  const writes = writesIn(steps);
  const isLarge = writes.length > writesPerTask;
  // A person's pages depend on each other through the session, as a checkout does on the cart.
  const isBrowser = steps.some(isFromBrowser);
  if (isBrowser && !isLarge) return [steps];
  for (const [fixtures, first] of writes.slice(0, writesPerTask).entries()) {
    const groups = connected(
      steps.filter(({ index }) => index >= first.index),
      needs,
    );
    const isTest = (group: readonly PlannedRequest[]): boolean =>
      writesIn(group).length > 1 ||
      (writesIn(group).length === 1 && (isLarge ? !isBrowser : fixtures === 0 && group.length > 1));
    const tests = groups.filter(isTest);
    if (tests.length < 2) continue;
    const rest = groups.filter((group) => !isTest(group)).sort(([a], [b]) => (a?.index ?? 0) - (b?.index ?? 0));
    for (const loose of rest) neighbourOf(loose[0] as PlannedRequest, tests)?.push(...loose);
    return tests.flatMap((test) => (writesIn(test).length > writesPerTask ? split(inOrder(test), needs) : [test]));
  }
  return [steps];
}

/** A read that needs nothing, such as a catalogue, connects nothing: each test that uses it gets a copy. */
function connected(steps: readonly PlannedRequest[], needs: Needs): PlannedRequest[][] {
  const parents = new Map<PlannedRequest, PlannedRequest>();
  const rootOf = (step: PlannedRequest): PlannedRequest =>
    parents.get(step) === step ? step : rootOf(parents.get(step) as PlannedRequest);
  const general: PlannedRequest[][] = [];
  for (const step of steps) {
    const needed = (needs.get(step) ?? []).filter((one) => parents.has(one));
    const isShowingWork =
      [...parents.keys()].at(-1)?.session === step.session &&
      step.hops.some(({ responseHeaders }) => responseHeaders['content-type']?.includes('html'));
    if (!step.isWrite && needed.length === 0 && step.index !== step.session && !isShowingWork) general.push([step]);
    else parents.set(step, step);
    for (const one of needed) parents.set(rootOf(step), rootOf(one));
  }
  return [...groupBy(parents.keys(), rootOf).values(), ...general];
}

/** The only test with this session, or else the one that was running. */
function neighbourOf(
  { index, session }: PlannedRequest,
  tests: readonly PlannedRequest[][],
): PlannedRequest[] | undefined {
  const sharing = tests.filter((test) => session !== undefined && test.some((step) => step.session === session));
  if (sharing.length === 1 && (sharing[0]?.[0]?.index ?? 0) < index) return sharing[0];
  const previous = inOrder(tests.flat()).findLast((step) => step.index < index);
  return previous && tests.find((test) => test.includes(previous));
}

/** The routes and fields of the writes, and the words that may select a behaviour, such as `state: 'closed'`. */
function shapeOf(plan: Plan, flow: readonly PlannedRequest[]): string {
  function shape(body: Body): unknown {
    if (body.kind === 'list') return body.items.map(shape);
    if (body.kind === 'object') return body.entries.flat().map(shape);
    if (!('parts' in body)) return body.kind === 'literal' ? body.value : 'file';
    return body.parts.map((part) => {
      if (typeof part === 'string') return body.kind === 'url' || body.parts.length === 1 ? part : '';
      const isWord =
        /^[a-z_.:-]+$/i.test(part.recorded) &&
        !/(text|body|content|description|comment|message|note|name|password)$/i.test(
          part.part === 'body' ? part.field : '',
        );
      return isWord && decisionFor(plan, part).choice.kind === 'constant' ? part.recorded : '*';
    });
  }
  const acting = flow.filter(({ isWrite, hops }) => isWrite || hops.length > 1);
  return JSON.stringify(
    acting.map((step) => {
      const { path, body } = messageOf(plan, step);
      const headers = Object.keys(step.headers).filter((name) => !isIncidentalHeader(name, ''));
      const person = flow.findIndex(({ session }) => session === step.session);
      const operation = operationOf(step.exchange) ?? step.exchange.method;
      return [operation, shape(path), shape(body), headers, person];
    }),
  );
}
