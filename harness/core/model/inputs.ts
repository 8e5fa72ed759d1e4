/**
 * The types that users write, in which a duration may be text such as `'2s'`, and their conversion to the types that the
 * harness runs, in which every duration is a number.
 *
 * Scenarios and fault plans that contain no text keep their identity.
 */
import { type Duration, parseDuration, toNanos } from '../util/duration.ts';
import { HarnessError } from '../util/errors.ts';
import type { FaultPlan, FaultRule, HealthCheck, Scenario, Span, System, SystemContainer } from './target.ts';
import type { Json, JsonObject } from './types.ts';

/** `Base` with some fields replaced. Optional fields stay optional. */
export type Replace<Base, Fields> = { [Name in keyof Base]: Name extends keyof Fields ? Fields[Name] : Base[Name] };

/** A `Span` that also accepts text: `'2s'`, a share of the run such as `'10%'`, or a range such as `['1s', '2s']`. */
export type SpanInput =
  | Span
  | Duration
  | readonly [min: Duration, max: Duration]
  | `${number}%`
  | readonly [min: `${number}%`, max: `${number}%`];

/** A `FaultPlan` whose durations may be text. */
export type FaultPlanInput =
  | Replace<FaultRule, { first: SpanInput; lasts: SpanInput; gap: SpanInput }>
  | { readonly at: SpanInput; readonly of: FaultPlanInput }
  | { readonly every: SpanInput; readonly of: FaultPlanInput; readonly times?: number }
  | { readonly sequence: readonly FaultPlanInput[] }
  | { readonly parallel: readonly FaultPlanInput[] }
  | { readonly mix: readonly (readonly [weight: number, of: FaultPlanInput])[] }
  | { readonly during: readonly [from: SpanInput, to: SpanInput]; readonly of: FaultPlanInput }
  | { readonly swarm: readonly FaultPlanInput[]; readonly keep?: number };

/** A `Scenario` whose durations may be text. */
export type ScenarioInput = Replace<
  Scenario,
  {
    duration: Duration;
    settle: Duration;
    observeEvery: Duration;
    recoverWithin: Duration;
    liveness: { readonly within: Duration };
    faults: readonly FaultPlanInput[];
  }
>;

export interface Scenarios {
  scenario: ScenarioInput;
  inDocker: Partial<ScenarioInput>;
}

type HealthCheckInput = {
  [Name in keyof HealthCheck]: NonNullable<HealthCheck[Name]> extends number ? Duration : HealthCheck[Name];
};

/** A `SystemContainer` whose durations may be text. */
export type ContainerInput = Replace<SystemContainer, { healthCheck: HealthCheckInput; stopTimeout: Duration }>;

export interface Containers {
  container: (...args: Parameters<System['container']>) => ContainerInput;
  helpers: (...args: Parameters<NonNullable<System['helpers']>>) => Readonly<Record<string, ContainerInput>>;
}

export function resolveSpan(span: SpanInput, name: string): Span {
  if (typeof span === 'object' && 'share' in span) return span;
  const [min, max] = typeof span === 'object' ? span : [span, span];
  const [minShare, maxShare] = [parseShare(min), parseShare(max)];
  if (minShare !== undefined && maxShare !== undefined) return { share: [minShare, maxShare] };
  return typeof span === 'object' ? [toNanos(min, name), toNanos(max, name)] : toNanos(span, name);
}

/** `'10%'` is 0.1. Returns undefined for anything that is not a percentage. */
export function parseShare(value: unknown): number | undefined {
  return typeof value === 'string' && /^\d+(\.\d+)?%$/.test(value) ? Number.parseFloat(value) / 100 : undefined;
}

/** Converts durations in the options of a nemesis or workload. Other text is left for the option's reader to refuse. */
export const resolveOptions = (options: JsonObject): JsonObject =>
  mapValues(options, (value, name) => resolveOption(value, name));

export function resolveOption(value: Json, name: string): Json {
  const nanos = name.endsWith('Ms') && typeof value === 'string' ? parseDuration(value) : undefined;
  return nanos === undefined ? value : nanos / 1e6;
}

/** Returns a copy of the plan with `convert` applied to every span, and with durations in options as numbers. */
export function mapSpans(plan: FaultPlanInput, convert: (span: SpanInput, name: string) => SpanInput): FaultPlanInput {
  const recurse = (part: FaultPlanInput) => mapSpans(part, convert);
  return update(plan, {
    first: convert,
    lasts: convert,
    gap: convert,
    at: convert,
    every: convert,
    during: (ends: readonly SpanInput[]) => ends.map((end) => convert(end, 'during')),
    options: resolveOptions,
    of: recurse,
    sequence: each(recurse),
    parallel: each(recurse),
    swarm: each(recurse),
    mix: each(([weight, part]: readonly [number, FaultPlanInput]) => [weight, recurse(part)]),
  });
}

export function resolveFaultPlan(plan: FaultPlanInput): FaultPlan {
  const resolved = mapSpans(plan, resolveSpan);
  return (JSON.stringify(resolved) === JSON.stringify(plan) ? plan : resolved) as FaultPlan;
}

export function resolveScenario(scenario: ScenarioInput): Scenario;
export function resolveScenario(scenario: Partial<ScenarioInput>): Partial<Scenario>;
export function resolveScenario(scenario: Partial<ScenarioInput>): Partial<Scenario> {
  return update(scenario, {
    duration: toNanos,
    settle: toNanos,
    observeEvery: toNanos,
    recoverWithin: toNanos,
    liveness: (liveness: object) => update(liveness, { within: toNanos }),
    faults: each(resolveFaultPlan),
    workloadOptions: resolveOptions,
    varied: (varied: object) => update(varied, { workloadOptions: resolveVariedOptions }),
  });
}

const resolveVariedOptions = (options: Readonly<Record<string, readonly Json[]>>) =>
  mapValues(options, (values, name) => each((value: Json) => resolveOption(value, name))(values));

/** Wraps `container` and `helpers`, so that the containers that they return have numeric durations. */
export function resolveContainers(system: Pick<Containers, 'container'> & Partial<Containers>): System {
  for (const key of ['container', 'helpers'] as const) {
    if (system[key] === undefined || typeof system[key] === 'function') continue;
    const hint = `Write \`${key}: () => ({ … })\`.`;
    throw new HarnessError({ code: 'bad-usage', message: `\`${key}\` must be a function.`, hint });
  }
  const resolve = (container: ContainerInput): SystemContainer =>
    update(container, { healthCheck: resolveHealthCheck, stopTimeout: toNanos });
  const wrappers: Partial<System> = { container: (...args) => resolve(system.container(...args)) };
  if (system.helpers !== undefined) wrappers.helpers = (...args) => mapValues(system.helpers?.(...args) ?? {}, resolve);
  return copyWith(system, wrappers);
}

const resolveHealthCheck = (check: Readonly<Record<string, unknown>>) =>
  mapValues(check, (value, name) => (name !== 'command' && typeof value === 'string' ? toNanos(value, name) : value));

/** Converts the named fields that are present. Returns the same object if none changes. */
export function update<Result>(
  source: object,
  converters: Readonly<Record<string, (value: never, name: string) => unknown>>,
): Result {
  const changes: Record<string, unknown> = {};
  for (const [name, convert] of Object.entries(converters)) {
    const value = (source as Readonly<Record<string, unknown>> | undefined)?.[name];
    const converted = value === undefined ? value : convert(value as never, name);
    if (converted !== value) changes[name] = converted;
  }
  return Object.keys(changes).length === 0 ? (source as Result) : copyWith(source, changes);
}

/** Keeps the prototype, because a user's target may be an instance of a class. */
const copyWith = <Result>(source: object, changes: object): Result =>
  Object.assign(Object.create(Object.getPrototypeOf(source)), source, changes);

function mapValues<From, To>(
  source: Readonly<Record<string, From>>,
  convert: (value: From, name: string) => To,
): Readonly<Record<string, To>> {
  return update(source, Object.fromEntries(Object.keys(source).map((name) => [name, convert])));
}

/** Maps a list. Returns the same list if no item changes. */
export const each =
  <From, To>(convert: (item: From) => To) =>
  (items: readonly From[]): readonly unknown[] => {
    const converted = items.map((item) => convert(item));
    return converted.every((item, index) => Object.is(item, items[index])) ? items : converted;
  };
