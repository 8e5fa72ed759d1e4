/** Tries a point, and decides what it showed. Only harm fails it: a difference that recurs, and that a client or provider can see. */
import type { Operation } from '../../core/model/types.ts';
import type { Anomaly } from '../../core/model/verdict.ts';
import { answerOf } from '../actions/answers.ts';
import { type Fact, keyOf } from './facts.ts';
import { anomalyOf, sentenceOf } from './finding.ts';
import { isError } from './lab.ts';
import type { Depth, Point, Trial } from './point.ts';
import {
  type Assessment,
  assess,
  type Difference,
  isVisible,
  learn,
  type Reference,
  valuesOf,
  varyingIn,
} from './references.ts';

export type Result = { readonly evidence: readonly string[] } & (
  | {
      readonly kind: 'same';
      /** A request got a 5xx status or no answer. */
      readonly hasError: boolean;
      /** A request that was refused, although no serial run refuses its step. */
      readonly refused?: Operation | undefined;
    }
  | { readonly kind: 'doubt'; readonly because: string }
  | { readonly kind: 'suspicion'; readonly id: string; readonly because: string }
  | { readonly kind: 'harm'; readonly anomaly: Anomaly }
);

/** How often a request may pass the trap before its point is given up. */
const maxMisses = 3;
/** How often the nearest reference runs again before a finding is reported. */
const moreRuns = 4;

const whyNoHarm = {
  hidden: 'No read of the flow shows it.',
  answers: '',
  healed: 'A retry repairs it.',
  same: 'It did not recur.',
  visible: 'It did not recur.',
};

export interface Confirmer {
  /** Points that differ in the same way share one confirmation. */
  tryPoint(point: Point, confirming: () => void): Promise<Result>;
  /** The tables and routes whose number of new rows or requests differed between runs without faults. */
  unsteady(): readonly string[];
}

export function createConfirmer(): Confirmer {
  const bySignature = new Map<string, Result>();
  const byId = new Map<string, Result>();
  const references = new Set<Reference>();
  const varying = (): readonly Fact[] => [...references].flatMap(varyingIn);

  async function tryPoint(point: Point, confirming: () => void): Promise<Result> {
    const first = await tryOnce(point, 'quick');
    if (typeof first === 'string') return { kind: 'doubt', because: first, evidence: [] };
    const { trial, assessment } = first;
    const { evidence } = trial;
    for (const reference of point.references(trial)) references.add(reference);
    if (assessment.kind === 'same')
      return { kind: 'same', hasError: trial.operations.some(isError), refused: newRefusal(point, trial), evidence };
    const { id } = point.diagnose(trial, assessment);
    const signature = JSON.stringify([
      id,
      point.action,
      point.fault,
      trial.accepted,
      assessment.differences.map(keyOf).sort(),
    ]);
    let result = bySignature.get(signature) ?? (assessment.kind === 'visible' ? byId.get(id) : undefined);
    if (result === undefined) {
      confirming();
      result = await confirm(point, first, varying);
    }
    // What did not recur says nothing about the next point.
    if (result.kind === 'harm' || (result.kind === 'suspicion' && !result.because.endsWith(whyNoHarm.same)))
      bySignature.set(signature, result);
    if (result.kind === 'harm') byId.set(id, result);
    return { ...result, evidence };
  }
  const isRowCount = ({ stage, source, path, aspect }: Fact): boolean =>
    stage === 'at once' && source !== 'client' && path === '' && aspect === 'count';
  return {
    tryPoint,
    unsteady: () => [
      ...new Set(
        varying()
          .filter(isRowCount)
          .map(({ subject }) => subject),
      ),
    ],
  };
}

function newRefusal(point: Point, trial: Trial): Operation | undefined {
  const isRefused = (operation: Operation): boolean => answerOf(operation.completion) === 'refused';
  const usual = point.references(trial).flatMap(({ runs }) => runs.flatMap(({ operations }) => operations));
  return trial.operations
    .filter(isRefused)
    .find(({ action }) => !usual.some((other) => other.action === action && isRefused(other)));
}

interface Tried {
  readonly trial: Trial;
  readonly assessment: Assessment;
}

/** Resolves to the reason if the trial proves nothing. */
async function tryOnce(point: Point, depth: Depth): Promise<Tried | string> {
  for (let misses = 0; misses < maxMisses; misses++) {
    const trial = await point.attempt(depth);
    if (trial !== undefined) return trial.doubt ?? { trial, assessment: await assess(trial, point.references(trial)) };
  }
  return `the fault was not injected: ${maxMisses} requests did not make this call`;
}

/** Each trial is assessed anew at the end, when the references have more runs and so show more of what varies. */
async function confirm(point: Point, first: Tried, varying: () => readonly Fact[]): Promise<Result> {
  const { evidence } = first.trial;
  const suspicion = ({ trial, assessment }: Tried, why: string): Result => ({
    kind: 'suspicion',
    id: point.diagnose(trial, assessment).id,
    because: `${sentenceOf(point, trial, assessment)} ${why}`.trim(),
    evidence,
  });
  const again = async ({ trial }: Tried): Promise<Tried> => ({
    trial,
    assessment: await assess(trial, point.references(trial)),
  });
  const trials: Tried[] = [];
  for (const depth of ['thorough', 'patient'] as const) {
    const next = await tryOnce(point, depth);
    if (typeof next === 'string') return { kind: 'doubt', because: next, evidence };
    const { kind } = next.assessment;
    if (kind !== 'visible' && kind !== 'same') return suspicion(next, whyNoHarm[kind]);
    if (kind === 'same') {
      const earlier = await again(trials[0] ?? first);
      if (earlier.assessment.kind === 'same') return { kind: 'same', hasError: false, evidence };
      return suspicion(
        earlier,
        depth === 'patient' ? 'The application repaired it, or it did not recur.' : whyNoHarm.same,
      );
    }
    trials.push(next);
  }
  // A random value, such as the group in an A/B test, may have been the same in a few runs by chance.
  const { reference } = (trials[1] as Tried).assessment;
  await learn(reference, false, reference.runs.length + moreRuns);
  const last = await again(trials[1] as Tried);
  const random = varying().map(anyStage);
  const isCertain = (difference: Difference): boolean =>
    random.filter((key) => key === anyStage(difference)).length < 2 &&
    [first, ...trials].every(
      ({ trial }) =>
        !trial.stages.includes(difference.stage) || (valuesOf(trial).get(keyOf(difference)) ?? '') === difference.value,
    );
  const differences = last.assessment.differences.filter(isCertain);
  if (last.assessment.kind === 'same') return { kind: 'same', hasError: false, evidence };
  if (last.assessment.kind !== 'visible' || !differences.some(isVisible)) return suspicion(last, whyNoHarm.same);
  return { kind: 'harm', anomaly: anomalyOf(point, last.trial, { ...last.assessment, differences }), evidence };
}

const anyStage = (fact: Fact): string => keyOf({ ...fact, stage: 'at once' });
