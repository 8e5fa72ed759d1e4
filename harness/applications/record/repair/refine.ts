/** Improves a plan that has no error: settles the choices that no error decides, and removes what is not needed. */
import { ownEffectsOf } from '../check/effects.ts';
import { renamesIn } from '../check/renames.ts';
import type { Trial } from '../check/trial.ts';

import {
  isIdName,
  isIncidentalHeader,
  isSettingName,
  isSmallNumber,
  isVersionName,
  looksGenerated,
} from '../plan/hints.ts';
import type { Choice, Plan, PlannedRequest, Slot } from '../plan/model.ts';
import { choosing, decisionFor, dropping, sectionOf, slotsOf, stepAt, valueIn } from '../plan/plan.ts';
import { cookiesSetBy } from '../plan/sessions.ts';
import { type Switch, switchesFor } from './moves.ts';
import { type Experiments, isRight } from './search.ts';
import { mayWriteUnseen, resultReads, spareSteps } from './spare.ts';

/**
 * If each replay makes one board and one card, their IDs stay equal, and either would do for both. Running only the start of the
 * flow moves the counters apart.
 */
export async function separateCounters({ run }: Experiments, plan: Plan): Promise<void> {
  const ends = slotsOf(plan).flatMap(({ recorded, choices }) => {
    const producers = choices.flatMap((one) =>
      one.kind === 'taken' && isId(one) && one.source.path.length <= 2 ? (stepAt(plan, one.source.step) ?? []) : [],
    );
    const makers = [...new Set(producers)]
      .filter(
        (step) => step.isWrite && sectionOf(plan, step) === 'flow' && !step.exchange.path.endsWith(`/${recorded}`),
      )
      .sort((a, b) => a.index - b.index);
    return isSmallNumber(recorded) ? makers.slice(0, -1) : [];
  });
  for (const end of new Set(ends))
    await run(
      dropping(
        plan,
        plan.steps.filter((step) => step.index > end.index && sectionOf(plan, step) === 'flow'),
      ),
    );
}

const isId = ({ source }: Extract<Choice, { kind: 'taken' }>): boolean =>
  source.part === 'url' || source.part === 'header' || isIdName(source.cut?.label ?? String(source.path.at(-1)));

const placesOf = ({ differences }: Trial): string[] => differences.map(({ place }) => place);

const withUndecided = (trial: Trial, slot: Slot): Trial => ({
  ...trial,
  plan: { ...trial.plan, undecided: [...(trial.plan.undecided ?? []), slot] },
});

export class Refinement {
  readonly #experiments: Experiments;
  /** Where the best plan has differed from the recording in any replay. */
  #usual: Set<string>;
  /** Where only worse plans have. */
  readonly #unusual = new Set<string>();
  best: Trial;

  constructor(experiments: Experiments, start: Trial) {
    this.#experiments = experiments;
    this.best = start;
    this.#usual = new Set([...placesOf(start), ...start.varying]);
  }

  /** A constant `1` may be a quantity, or the ID of what the recording made. Both are accepted, but only one is right. */
  async settleDoubts(): Promise<void> {
    for (const slot of this.#origins()) {
      const { plan, replay } = this.best;
      const current = decisionFor(plan, slot).choice;
      // An error has decided for this output already.
      if (current.kind === 'taken' && current.source.part === 'json' && plan.choices.has(slot)) continue;
      const isStale = valueIn(replay, plan, slot) === slot.recorded;
      const isGuessed = current.kind === 'taken' && isSmallNumber(slot.recorded) && !current.source.hasSameName;
      const isUsedAgain = slotsOf(plan).some(
        (other) => other.step > slot.step && other.part === 'query' && decisionFor(plan, other).origin === slot,
      );
      const doubts = switchesFor(this.best, slot).filter(([, choice]) => {
        if (choice.kind === 'fresh')
          return isStale && isUsedAgain && !isSettingName(slot.field) && choice.format === 'key';
        if (choice.kind !== 'taken') return isGuessed;
        const signs = [choice.source.hasSameName, isId(choice), slot.part !== 'body' || isIdName(slot.field)];
        // A page has numbers everywhere.
        const isPlausible = choice.source.part === 'text' ? signs.filter(Boolean).length >= 2 : signs[0] || signs[1];
        return (isStale || isGuessed) && isPlausible && replay.answers.has(choice.source.step);
      });
      for (const doubt of doubts.slice(0, 3)) if (await this.#prefers(doubt, isStale)) break;
    }
  }

  async #prefers([slot, choice]: Switch, isStale: boolean): Promise<boolean> {
    const trial = await this.#asGood(choosing(this.best.plan, [slot, choice]));
    if (trial === undefined) return false;
    const now = placesOf(trial);
    // A duration may equal the recorded one by chance, so a second replay must agree.
    const gone = this.best.differences.filter(({ place, step }) => step.index >= slot.step && !now.includes(place));
    const again = gone.length > 0 ? await this.#asGood(trial.plan) : undefined;
    const isCloser = again !== undefined && gone.some(({ place }) => !placesOf(again).includes(place));
    if (!isCloser && !(isStale && (await this.#isReference([slot, choice], trial)))) return false;
    // The recorded number gave the same answers, so it may as well be the ID of something that was there before.
    const isGuess = !isCloser && choice.kind === 'taken' && !choice.source.hasSameName && isSmallNumber(slot.recorded);
    this.best = isGuess ? withUndecided(trial, slot) : trial;
    return true;
  }

  /** For a value that is accepted both as it was recorded and as an output, with the same answers. */
  async #isReference([slot, choice]: Switch, trial: Trial): Promise<boolean> {
    if (choice.kind !== 'taken') return false;
    if (choice.source.hasSameName || !isSmallNumber(slot.recorded))
      return isId(choice) || slot.part !== 'body' || isIdName(slot.field);
    const { plan } = this.best;
    // A list of numbers is rarely one of quantities.
    if (Array.isArray(Object(stepAt(plan, slot.step)?.content.value)[slot.field])) return true;
    // The newest ID is accepted. If a slightly higher number is not, the field refers to those objects.
    const higher = await this.#experiments.attempt(
      choosing(plan, [slot, { ...choice, plus: plan.steps.length }]),
      trial,
    );
    if (!isRight(higher)) return (await this.#asGood(trial.plan)) !== undefined;
    this.best = withUndecided(this.best, slot);
    return false;
  }

  /** Takes back the fresh values that were only tried together with others, and IDs from reads that never change. */
  async simplifyValues(): Promise<void> {
    const { plan, replay } = this.best;
    const added = this.#origins().filter(
      (slot) => decisionFor(plan, slot).choice.kind === 'fresh' && slot.choices[0]?.kind === 'constant',
    );
    const unchanged = this.#origins().filter((slot) => {
      const { choice } = decisionFor(plan, slot);
      const isFromPage =
        choice.kind === 'taken' && choice.source.part === 'text' && replay.answers.has(choice.source.step);
      const isPlain = !looksGenerated(slot.recorded) && !isVersionName(slot.field) && isSmallNumber(slot.recorded);
      return isFromPage && isPlain && valueIn(replay, plan, slot) === slot.recorded;
    });
    const asConstants = (base: Plan, slots: readonly Slot[]): Plan =>
      choosing(base, ...slots.map((slot): Switch => [slot, { kind: 'constant' }]));
    if (added.length > 1) await this.#without(added, asConstants);
    await this.#without(unchanged, asConstants);
  }

  async dropHeaders(): Promise<void> {
    const names = incidentalHeadersOf(this.best.plan);
    // Those that most often matter come last, so that halving finds them soon.
    const mayMatter = (name: string): number => Number(/^(accept(-language)?|origin|referer|user-agent)$/.test(name));
    const drop = (base: Plan, some: readonly string[]): Plan => ({
      ...base,
      droppedHeaders: [...base.droppedHeaders, ...some],
    });
    await this.#without(
      names.sort((a, b) => mayMatter(a) - mayMatter(b)),
      drop,
    );
  }

  async dropSteps(): Promise<void> {
    const { plan, replay } = this.best;
    const renames = renamesIn(plan, replay);
    const links = plan.steps.filter((step) => mayWriteUnseen(this.best, step));
    const results = resultReads({ ...this.best, plan: dropping(plan, links) });
    // The latest go first, and a step stays as long as another takes a value from it.
    const drop = (base: Plan, some: readonly PlannedRequest[]): Plan =>
      dropping(
        base,
        spareSteps(
          { ...this.best, plan: base },
          base.steps.filter((step) => !some.includes(step)),
        ),
      );
    const needed = await this.#without(spareSteps(this.best, [...results, ...links]).reverse(), drop);
    const writes = (step: PlannedRequest): boolean =>
      ownEffectsOf(step, renames).length > 0 || step.hops.flatMap(cookiesSetBy).length === 0;
    // A cache or a counter of views is no reason to lose a read that shows the result.
    const acting = results.filter(
      (step) => !step.hops.some(({ response }) => renames.isOwn(response)) && ownEffectsOf(step, renames).length > 0,
    );
    const writingReads = [...links, ...acting, ...needed.filter(writes)].map(({ index }) => index);
    this.best = { ...this.best, plan: { ...this.best.plan, writingReads } };
  }

  #origins(): Slot[] {
    const { plan } = this.best;
    return [...new Set(slotsOf(plan).map((slot) => decisionFor(plan, slot).origin))];
  }

  /** Removes as many items as possible, by halving. Resolves to those that must stay. */
  async #without<Item>(items: readonly Item[], remove: (plan: Plan, some: readonly Item[]) => Plan): Promise<Item[]> {
    if (items.length === 0 || this.#experiments.isExhausted()) return [];
    const trial = await this.#asGood(remove(this.best.plan, items));
    if (trial !== undefined) {
      this.best = trial;
      return [];
    }
    if (items.length === 1) return [...items];
    const half = Math.ceil(items.length / 2);
    return [
      ...(await this.#without(items.slice(0, half), remove)),
      ...(await this.#without(items.slice(half), remove)),
    ];
  }

  /** Undefined if the plan has an error, or a difference that the best plan does not have. */
  async #asGood(plan: Plan): Promise<Trial | undefined> {
    const { attempt } = this.#experiments;
    const trial = await attempt(plan, this.best, 1);
    if (trial.errors.some(({ severity }) => severity === 'wrong')) return undefined;
    const added = (): string[] => placesOf(trial).filter((place) => !this.#usual.has(place));
    // The stack has changed meanwhile: a list may have got a second page.
    if (added().some((place) => !this.#unusual.has(place)))
      this.#usual = new Set([...this.#usual, ...placesOf(await attempt(this.best.plan, this.best, 1))]);
    for (const place of added()) this.#unusual.add(place);
    return added().length === 0 ? { ...trial, errors: [] } : undefined;
  }
}

function incidentalHeadersOf({ steps }: Plan): string[] {
  const sent = steps.flatMap(({ headers }) => Object.entries(headers));
  return [...new Set(sent.filter((header) => isIncidentalHeader(...header)).map(([name]) => name))];
}

/** For a flow that could not be repaired. Nothing can be tried on it, so it loses what usually goes, and stays readable. */
export function shortened(trial: Trial): Trial {
  const lean = { ...trial, plan: { ...trial.plan, droppedHeaders: incidentalHeadersOf(trial.plan) } };
  const mayMatter = (step: PlannedRequest): boolean =>
    step.hops.length > 1 || step.index === step.session || step === trial.errors[0]?.step;
  return {
    ...lean,
    plan: dropping(lean.plan, spareSteps(lean, [...resultReads(trial), ...trial.plan.steps.filter(mayMatter)])),
  };
}
