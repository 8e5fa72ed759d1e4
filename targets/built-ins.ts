/** The built-in nemeses, workloads and checkers by name: the general ones, plus those of the built-in targets. */
import { checkers as generalCheckers } from '../checkers/index.ts';
import { HarnessError } from '../harness/core/util/errors.ts';
import { nemeses as generalNemeses } from '../nemeses/index.ts';
import { workloads as generalWorkloads } from '../workloads/index.ts';
import type { Target } from './catalogue/flaws.ts';
import { extensions } from './extensions.ts';

/** Something that defines nemeses, workloads or checkers: a target, or the config file. */
export type Owner = Pick<Target, 'name' | 'nemeses' | 'workloads' | 'checkers'>;

/**
 * Adds the definitions of `owners` to the general ones.
 *
 * @throws HarnessError if two different nemeses or workloads have the same name.
 */
export function combine(owners: readonly Owner[]) {
  const general = {
    name: 'pitchpole',
    nemeses: Object.values(generalNemeses),
    workloads: Object.values(generalWorkloads),
  };
  const all: readonly Owner[] = [general, ...owners];
  return {
    nemeses: indexByName('nemeses', all, (owner) => owner.nemeses),
    workloads: indexByName('workloads', all, (owner) => owner.workloads),
    checkers: indexCheckers(owners),
  };
}

/** The same object may be listed more than once. Two different ones with the same name are an error. */
export function indexByName<Source extends Named, Item extends Named>(
  kind: string,
  owners: readonly Source[],
  itemsOf: (owner: Source) => readonly Item[] | undefined,
): Readonly<Record<string, Item>> {
  const entries = new Map<string, { item: Item; owner: string }>();
  for (const owner of owners) {
    for (const item of itemsOf(owner) ?? []) {
      const earlier = entries.get(item.name) ?? { item, owner: owner.name };
      entries.set(item.name, earlier);
      if (earlier.item === item) continue;
      throw new HarnessError({
        code: 'bad-usage',
        message: `Two ${kind} are named \`${item.name}\`: one in ${earlier.owner} and one in ${owner.name}.`,
        hint: 'Rename one of them.',
      });
    }
  }
  return Object.fromEntries([...entries].map(([name, { item }]) => [name, item]));
}

/** A target's checker is named `<target>/<name>`. */
function indexCheckers(owners: readonly Owner[]): NonNullable<Target['checkers']> {
  const entries = owners.flatMap((owner) =>
    Object.entries(owner.checkers ?? {}).map(([name, create]) => [`${owner.name}/${name}`, create]),
  );
  return { ...generalCheckers, ...Object.fromEntries(entries) };
}

interface Named {
  readonly name: string;
}

type Extension = (typeof extensions)[number];

/** Keeps the literal names, so that the compiler knows `nemeses['figure-eight']`. */
type ByName<Kind extends 'nemeses' | 'workloads'> = {
  readonly [Item in Extract<Extension, Record<Kind, readonly Named[]>>[Kind][number] as Item['name']]: Item;
};

type CheckerEntry<Each = Extension> = Each extends { name: infer Name extends string; checkers: infer Checkers }
  ? { [Key in keyof Checkers & string]: { name: `${Name}/${Key}`; create: Checkers[Key] } }[keyof Checkers & string]
  : never;

const builtIns = combine(extensions);

/** The built-in nemeses by name. Call `inject` on one to use it inside your own nemesis. */
export const nemeses = builtIns.nemeses as typeof generalNemeses & ByName<'nemeses'>;
/** The built-in workloads by name. */
export const workloads = builtIns.workloads as typeof generalWorkloads & ByName<'workloads'>;
export const checkers = builtIns.checkers as typeof generalCheckers & {
  readonly [Entry in CheckerEntry as Entry['name']]: Entry['create'];
};
