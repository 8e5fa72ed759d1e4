/** Finds the recorded requests that --action and --point name. */

import { stepIdOf, stepNameOf } from '../../core/model/flow-step.ts';
import type { PointSelection } from '../../core/test/points.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { suggestion } from '../../service/mistakes.ts';
import type { Recorded } from './model.ts';

/** @throws HarnessError if a name is not the route of a write */
export function shapesNamed({ actions }: PointSelection, writes: readonly Recorded[]): readonly string[] | undefined {
  return actions?.flatMap((name) => {
    const named = writes.filter(({ step, route }) => ['suite', route, `suite.${route}`, stepIdOf(step)].includes(name));
    if (named.length > 0) return named.map(({ step }) => stepIdOf(step));
    throw new HarnessError({
      code: 'bad-usage',
      message: `--action: the suite has no write \`${name}\`.`,
      hint: suggestion(name, [...new Set(writes.map(({ route }) => route))]),
    });
  });
}

/** If a test has got another field since the ID was printed, the ID stands for the first write of its route. */
export function withCurrentShapes(id: string, requests: readonly Recorded[]): string {
  return id.replace(/suite\..+?#[\da-f]{4}/g, (shape) => {
    if (requests.some(({ step }) => stepIdOf(step) === shape)) return shape;
    const heir = requests.find(({ role, route }) => role === 'write' && route === stepNameOf(shape));
    return heir === undefined ? shape : stepIdOf(heir.step);
  });
}
