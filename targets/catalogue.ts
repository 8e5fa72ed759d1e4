/**
 * Everything that ships with pitchpole, by name: what any target can use, and what single targets bring for themselves.
 * The one place where the two are put together.
 */
import { checkers as generalCheckers } from '../checkers/index.ts';
import type { Target } from '../harness/core/model/target.ts';
import { nemeses as generalNemeses } from '../nemeses/index.ts';
import { workloads as generalWorkloads } from '../workloads/index.ts';
import { targets as own } from './index.ts';
import { libraries } from './libraries/index.ts';
import { systems } from './systems/index.ts';

export const targets = { ...own, ...systems, ...libraries } as const;

type Targets = typeof targets;
type Named = { readonly name: string };

/** What the targets bring of one kind, each under its literal name, so that `nemeses['figure-eight']` is known to the compiler. */
type Brought<Kind extends 'nemeses' | 'workloads'> = {
  readonly [Item in {
    [Name in keyof Targets]: Targets[Name] extends { readonly [K in Kind]: readonly (infer Each extends Named)[] }
      ? Each
      : never;
  }[keyof Targets] as Item['name']]: Item;
};

export const nemeses = { ...generalNemeses, ...(broughtBy(Object.values(targets)).nemeses as Brought<'nemeses'>) };
export const workloads = {
  ...generalWorkloads,
  ...(broughtBy(Object.values(targets)).workloads as Brought<'workloads'>),
};
export const checkers = { ...generalCheckers, ...broughtBy(Object.values(targets)).checkers };

/** What these targets bring beside their patterns. */
export function broughtBy(all: readonly Target[]) {
  return {
    nemeses: byName(all.flatMap((target) => target.nemeses ?? [])),
    workloads: byName(all.flatMap((target) => target.workloads ?? [])),
    checkers: Object.assign({}, ...all.map((target) => target.checkers ?? {})) as NonNullable<Target['checkers']>,
  };
}

export function byName<T extends Named>(items: readonly T[] = []): Readonly<Record<string, T>> {
  return Object.fromEntries(items.map((item) => [item.name, item]));
}
