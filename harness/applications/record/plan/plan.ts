/** Answers questions about a plan: what each step sends, and where each value comes from. */
import { freshLike } from '#harness/service/actions/values';
import { isIncidentalHeader } from './hints.ts';
import type { Body, Choice, Message, Plan, PlannedRequest, Slot, Source } from './model.ts';
import type { Hops } from './requests.ts';
import { valueFrom } from './sources.ts';

/** Keeps every request and header. */
export const firstPlan = (steps: readonly PlannedRequest[]): Plan => ({
  steps,
  choices: new Map(),
  droppedHeaders: [],
  rawForms: [],
  waits: new Map(steps.flatMap(({ index, wait }) => (wait === undefined ? [] : [[index, wait]]))),
  writingReads: [],
});

export const choosing = (plan: Plan, ...changes: readonly (readonly [Slot, Choice])[]): Plan => ({
  ...plan,
  choices: new Map([...plan.choices, ...changes]),
});

export const dropping = (plan: Plan, steps: readonly PlannedRequest[]): Plan => ({
  ...plan,
  steps: plan.steps.filter((step) => !steps.includes(step)),
});

export const stepAt = ({ steps }: Plan, index: number): PlannedRequest | undefined =>
  steps.find((step) => step.index === index);

/** The function of the config file that a step belongs to. */
export type Section = 'setup' | 'login' | 'flow';

export function sectionOf({ setup, login }: Plan, { index, session }: PlannedRequest): Section {
  if (index <= (setup?.index ?? -1)) return 'setup';
  return index <= (login?.index ?? -1) && session === login?.session ? 'login' : 'flow';
}

export const stepsIn = (plan: Plan, section: Section): PlannedRequest[] =>
  plan.steps.filter((step) => sectionOf(plan, step) === section);

export const isForm = (plan: Plan, step: PlannedRequest): boolean =>
  step.asForm !== undefined && !plan.rawForms.includes(step.index);

export function messageOf(plan: Plan, step: PlannedRequest): Message {
  const message = (isForm(plan, step) && step.asForm) || step.message;
  const isDropped = (name: string): boolean =>
    plan.droppedHeaders.includes(name) && isIncidentalHeader(name, step.headers[name] ?? '');
  const kept = Object.entries(message.headers).filter(([name]) => !isDropped(name));
  return { ...message, headers: Object.fromEntries(kept) };
}

export function slotsIn(body: Body): Slot[] {
  if (body.kind === 'list') return body.items.flatMap(slotsIn);
  if (body.kind === 'object') return body.entries.flat().flatMap(slotsIn);
  return 'parts' in body ? body.parts.filter((part) => typeof part !== 'string') : [];
}

export const slotsOf = (plan: Plan, steps = plan.steps): Slot[] =>
  steps.flatMap((step) => {
    const { path, headers, body, action } = messageOf(plan, step);
    return [path, body, ...Object.values(headers), ...(action ? [action] : [])].flatMap(slotsIn);
  });

/** The fresh names by which a source finds its item in a list or on a page. */
export const namesIn = ({ path, cut }: Source): Slot[] => [
  ...path.flatMap((one) => (typeof one === 'object' && typeof one.equals !== 'string' ? one.equals : [])),
  ...(cut?.near ? [cut.near.name] : []),
];

/** @param user the step that needs the value */
export function isUsable(plan: Plan, choice: Choice, user: number): boolean {
  const step = stepAt(plan, user);
  const section = step ? sectionOf(plan, step) : 'flow';
  if (choice.kind === 'fresh') return section === 'flow';
  if (choice.kind === 'same') return isUsable(plan, decisionFor(plan, choice.slot).choice, user);
  if (choice.kind !== 'taken') return true;
  const producer = stepAt(plan, choice.source.step);
  if (producer === undefined || (choice.source.part === 'header' && isForm(plan, producer))) return false;
  const isVisible = sectionOf(plan, producer) === section || producer === plan.login || producer === plan.setup;
  return isVisible && namesIn(choice.source).every((name) => decisionFor(plan, name).choice.kind === 'fresh');
}

/** The slot that first had a value, and its choice. */
export interface Decision {
  readonly origin: Slot;
  readonly choice: Exclude<Choice, { kind: 'same' }>;
}

const decisions = new WeakMap<Plan, Map<Slot, Decision>>();

export function decisionFor(plan: Plan, slot: Slot): Decision {
  const known = decisions.get(plan) ?? new Map<Slot, Decision>();
  decisions.set(plan, known);
  if (!known.has(slot)) {
    const choices = [plan.choices.get(slot) ?? [], slot.choices].flat();
    const choice = choices.find((one) => isUsable(plan, one, slot.step)) ?? { kind: 'constant' };
    known.set(slot, choice.kind === 'same' ? decisionFor(plan, choice.slot) : { origin: slot, choice });
  }
  return known.get(slot) as Decision;
}

export const sourcesOf = (plan: Plan, steps = plan.steps): Source[] =>
  slotsOf(plan, steps).flatMap((slot) => {
    const { choice } = decisionFor(plan, slot);
    return choice.kind === 'taken' ? choice.source : [];
  });

/** The texts before and after `key`. The second fresh name of a flow is `<key>-2`. */
export function aroundKey(plan: Plan, slot: Slot): readonly [string, string] {
  const names = slotsOf(plan)
    .map((one) => decisionFor(plan, one))
    .filter(({ choice }) => choice.kind === 'fresh' && choice.format === 'key');
  const count = [...new Set(names.map(({ origin }) => origin))].indexOf(slot) + 1;
  const site = /^https?:\/\/[^/@]+(?=\/|$)/.exec(slot.recorded)?.[0];
  const ending = /@[\w.-]+$|\.[a-z]{2,4}$/.exec(slot.recorded)?.[0] ?? '';
  const number = count === 1 ? '' : `-${count}`;
  return site === undefined ? ['', number + ending] : [`${site}/`, number];
}

/** One run of a flow. */
export interface Run {
  readonly key: string;
  /** By step. */
  readonly answers: ReadonlyMap<number, Hops>;
}

/** What a slot has in a run: '' if its source lacks it, and the recorded value if that source did not run. */
export function valueIn(run: Run, plan: Plan, slot: Slot): string {
  const { origin, choice } = decisionFor(plan, slot);
  if (choice.kind === 'fresh')
    return choice.format === 'key' ? aroundKey(plan, origin).join(run.key) : freshLike(origin.recorded, run.key);
  const hops = choice.kind === 'taken' && run.answers.get(choice.source.step);
  if (!hops) return slot.recorded;
  const value = valueFrom(choice.source, hops, (name) => valueIn(run, plan, name));
  return choice.plus ? String(Number(value) + choice.plus) : value;
}
