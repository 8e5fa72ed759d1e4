/** Runs each baseline only when a comparison needs it, and only as often. */

import { seconds } from '../../../core/model/define.ts';
import { commonCalls } from '../calls/samples.ts';
import type { NumberedCall } from '../calls/traffic.ts';
import { type Assessment, assessmentOf, baselinesFor, type Compared, hasSameAnswers } from '../check/assess.ts';
import { differencesOf, hasStage, valuesIn } from '../check/rules.ts';
import type { FlowRunner } from '../execute/flows.ts';
import { execute } from '../execute/schedule.ts';
import { type Baseline, type Execution, type Fact, type FlowPoint, injectionOf } from '../model.ts';
import { mayBeRefused, type Pair, serialOrder } from '../plan/races.ts';
import { noteVarying } from './flows.ts';

export class Baselines {
  readonly flows: FlowRunner;
  readonly #runs = new Map<string, readonly Execution[]>();

  constructor(flows: FlowRunner) {
    this.flows = flows;
  }

  runsOf = ({ schedule }: Baseline): readonly Execution[] => this.#runs.get(JSON.stringify(schedule)) ?? [];

  /** In how many baselines the fact differs between the runs. */
  countVarying = (fact: Fact): number =>
    [...this.#runs.values()].filter((runs) => new Set(valuesIn(runs, fact)).size > 1).length;

  /** Resolves to its runs, once it has this many of that kind. */
  async run(baseline: Baseline, count: number, isThorough = false): Promise<readonly Execution[]> {
    const { schedule } = baseline;
    const have = this.runsOf(baseline).filter((run) => !isThorough || hasStage(run, 'again')).length;
    for (let done = have; done < count; done++) {
      const runs = [...this.runsOf(baseline), await execute(this.flows, schedule, { isThorough })];
      this.#runs.set(JSON.stringify(schedule), runs);
      for (const { step } of schedule.requests) noteVarying(this.flows.profile, step, runs);
    }
    return this.runsOf(baseline);
  }

  compare(tried: Execution, baseline: Baseline): Compared {
    const runs = this.runsOf(baseline);
    return { baseline, runs, differences: differencesOf(tried, runs, this.flows.profile) };
  }

  /** One run of a baseline is enough for a match. A difference needs two, because it may be in something that varies. */
  async assess(point: FlowPoint, tried: Execution): Promise<Assessment> {
    const all = baselinesFor(point, tried);
    const isNew = (baseline: Baseline): number => Number(this.runsOf(baseline).length === 0);
    const fits = (baseline: Baseline): boolean => hasSameAnswers(tried, this.runsOf(baseline));
    for (const count of [1, 2]) {
      for (const baseline of all.toSorted((a, b) => isNew(a) - isNew(b))) {
        await this.run(baseline, all.some(fits) ? 1 : count);
        if (!fits(baseline)) continue;
        await this.run(baseline, count, hasStage(tried, 'again'));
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
      differences.filter(({ aspect }) => aspect === 'count').map(({ stage, subject }) => stage + subject),
    );
    let numbers = differences.filter((fact) => fact.aspect === 'sum' && !recounted.has(fact.stage + fact.subject));
    const slowRuns: Execution[] = [];
    for (const by of [seconds(1.1), seconds(2.3)]) {
      if (numbers.length === 0) return assessment;
      const isThorough = numbers.some(({ stage }) => stage === 'later');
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

  /** The calls of a pair's second request in the state before the first. Undefined if it is refused there. */
  async earlyCalls(pair: Pair): Promise<readonly NumberedCall[] | undefined> {
    const [a, b] = pair.steps;
    if (!mayBeRefused(pair)) return b.calls;
    this.flows.executor.progress(['step', `trying \`${b.step}\` before \`${a.step}\``]);
    const reversed = serialOrder(pair, [1, 0]);
    const [first] = (await this.run(reversed, 1)) as [Execution];
    const isKnown = commonCalls([b.calls, first.calls]).length === first.calls.length;
    const runs = await this.run(reversed, first.accepted[1] && !isKnown ? 2 : 1);
    return runs.every(({ accepted }) => accepted[1]) ? commonCalls(runs.map(({ calls }) => calls)) : undefined;
  }
}
