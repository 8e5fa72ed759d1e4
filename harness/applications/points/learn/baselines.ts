/** Runs each baseline only when a comparison needs it, and only as often. */

import { seconds } from '#harness/core/model/define';
import { isError } from '#harness/service/actions/answers';
import { serverError, wrongAnswerIn } from '../check/answers.ts';
import {
  type Assessment,
  assessmentOf,
  baselinesFor,
  type Compared,
  hasSameAnswers,
  serialOrdersOf,
} from '../check/assess.ts';
import { differencesOf, hasCheckpoint, valuesIn } from '../check/rules.ts';
import type { FlowRunner } from '../execute/flows.ts';
import { execute } from '../execute/schedule.ts';
import {
  type Baseline,
  type Execution,
  type Fact,
  type FlowPoint,
  injectionOf,
  isRace,
  type Schedule,
} from '../model.ts';
import { noteVarying } from './flows.ts';

export class Baselines {
  readonly flows: FlowRunner;
  readonly #runs = new Map<string, readonly Execution[]>();

  constructor(flows: FlowRunner) {
    this.flows = flows;
  }

  runsOf = ({ schedule }: Baseline): readonly Execution[] => this.#runs.get(JSON.stringify(schedule)) ?? [];

  /** Runs from another kind of start cannot be compared. */
  forget(): void {
    this.#runs.clear();
  }

  /** The point or baseline without its reads, if they are known to follow the rows. */
  async quickest<One extends { readonly schedule: Schedule }>(one: One): Promise<One> {
    const { rewinding, shownInRows } = this.flows;
    const isRewound = await rewinding?.prepare(one.schedule);
    if (!isRewound || !one.schedule.requests.every(({ step }) => shownInRows.has(step))) return one;
    return { ...one, schedule: { ...one.schedule, isUnread: true } };
  }

  /** The calls of this step in the runs so far. */
  callsOf = (step: string): readonly Execution['calls'][] =>
    [...this.#runs.values()]
      .flat()
      .filter(({ operations }) => operations.toSorted((a, b) => a.index - b.index)[0]?.action === step)
      .map(({ calls }) => calls);

  /** In how many baselines with this setup the fact differs between the runs. */
  countVarying = (fact: Fact, { schedule: { setup, isUnread } }: Baseline): number =>
    [...this.#runs]
      .filter(([schedule]) => JSON.stringify(JSON.parse(schedule).setup) === JSON.stringify(setup))
      .filter(([schedule]) => JSON.parse(schedule).isUnread === isUnread)
      .filter(([, runs]) => new Set(valuesIn(withoutFailures(runs), fact)).size > 1).length;

  /** Resolves to its runs, once it has this many of that kind. */
  async run(baseline: Baseline, count: number, isThorough = false): Promise<readonly Execution[]> {
    const { schedule } = baseline;
    const have = this.runsOf(baseline).filter((run) => !isThorough || hasCheckpoint(run, 'again')).length;
    for (let done = have; done < count; done++) {
      const runs = [...this.runsOf(baseline), await execute(this.flows, schedule, { isThorough, isBaseline: true })];
      this.#runs.set(JSON.stringify(schedule), runs);
      // What varies in a prepared state says nothing about the usual one.
      for (const { step } of schedule.setup ? [] : schedule.requests)
        noteVarying(this.flows.profile, step, withoutFailures(runs));
    }
    return this.runsOf(baseline);
  }

  compare(tried: Execution, baseline: Baseline): Compared {
    const runs = withoutFailures(this.runsOf(baseline));
    const { profile, changedByReads, isRead } = this.flows;
    if (!baseline.schedule.requests.every(({ step }) => isRead(step)))
      return { baseline, runs, differences: differencesOf(tried, runs, profile) };
    const ignored = new Map([...profile.ignored].filter(([name]) => !changedByReads.has(name)));
    return { baseline, runs, differences: differencesOf(tried, runs, { ...profile, ignored }) };
  }

  /** Compares the data, and for a race also the answers. */
  async assess(point: FlowPoint, tried: Execution): Promise<Assessment> {
    const assessment = await this.#assessData(point, tried);
    if (!isRace(point) || (assessment.kind === 'same' && !serverError(tried, []))) return assessment;
    const orders: (readonly Execution[])[] = [];
    for (const order of serialOrdersOf(point)) orders.push(await this.run(order, 1));
    const isCounted = point.variant?.isCounted === true;
    const wrongAnswer = wrongAnswerIn({ ...assessment, orders, profile: this.flows.profile, isCounted });
    return { ...assessment, wrongAnswer, staleFor: this.flows.staleFor(point.schedule.requests) };
  }

  /** One run of a baseline is enough for a match. A difference needs two, because it may be in something that varies. */
  async #assessData(point: FlowPoint, tried: Execution): Promise<Assessment> {
    const all = baselinesFor(point, tried);
    const isNew = (baseline: Baseline): number => Number(this.runsOf(baseline).length === 0);
    const fits = (baseline: Baseline): boolean => hasSameAnswers(tried, this.runsOf(baseline));
    for (const count of [1, 2]) {
      for (const baseline of all.toSorted((a, b) => isNew(a) - isNew(b))) {
        await this.run(baseline, all.some(fits) ? 1 : count);
        if (!fits(baseline)) continue;
        await this.run(baseline, count, hasCheckpoint(tried, 'again'));
        const compared = this.compare(tried, baseline);
        if (compared.differences.length === 0) return assessmentOf(tried, [compared]);
      }
    }
    return assessmentOf(
      tried,
      all.map((baseline) => this.compare(tried, baseline)),
    );
  }

  /**
   * A duration, an age or a deadline changes with any delay. If numbers differ, this runs the baseline slowly, and then more slowly.
   * A field with a new value each time follows the clock. Resolves to the assessment without such fields.
   */
  async withoutTimes(point: FlowPoint, assessment: Assessment): Promise<Assessment> {
    const { tried, baseline, runs, differences } = assessment;
    const recounted = new Set(
      differences.filter(({ aspect }) => aspect === 'count').map(({ checkpoint, subject }) => checkpoint + subject),
    );
    let numbers = differences.filter((fact) => fact.aspect === 'sum' && !recounted.has(fact.checkpoint + fact.subject));
    const slowRuns: Execution[] = [];
    for (const by of [seconds(1.1), seconds(2.3)]) {
      if (numbers.length === 0) return assessment;
      const isThorough = numbers.some(({ checkpoint }) => checkpoint === 'later');
      const run = await execute(
        this.flows,
        { ...baseline.schedule, slow: { ...injectionOf(point), by } },
        { isThorough },
      );
      if (!hasSameAnswers(run, runs)) return assessment;
      slowRuns.push(run);
      numbers = numbers.filter((fact) => new Set([fact.expected, ...valuesIn(slowRuns, fact)]).size > slowRuns.length);
    }
    // A number that also varies at the usual speed, such as a random one, proves nothing.
    const usual = await this.run(baseline, runs.length + 1);
    for (const fact of numbers)
      if (new Set(valuesIn(usual, fact)).size === 1) this.flows.profile.ignored.set(fact.subject + fact.path, 'time');
    return this.assess(point, tried);
  }
}

/** A request that failed by chance would make all of its effects seem to vary, and what varies is not compared. */
function withoutFailures(runs: readonly Execution[]): readonly Execution[] {
  const sound = runs.filter(({ operations }) => !operations.some(isError));
  return sound.length > 0 ? sound : runs;
}
