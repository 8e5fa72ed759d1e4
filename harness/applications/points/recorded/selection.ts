/** Finds the recorded requests that --action and --point name. */

import { stepIdOf, stepNameOf } from '#harness/core/model/flow-step';
import type { PointSelection } from '#harness/core/test/points';
import { HarnessError } from '#harness/core/util/errors';
import { suggestion } from '#harness/service/mistakes';
import type { Recorded } from './model.ts';
import type { RecordedPair } from './neighbours.ts';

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

/** Such as `suite.POST /orders#3f9a`. */
const shapeInId = /suite\..+?#[\da-f]{4}/g;

/** If a test has got another field since the ID was printed, the ID stands for the first write of its route. */
export function withCurrentShapes(id: string, requests: readonly Recorded[]): string {
  return id.replace(shapeInId, (shape) => {
    if (requests.some(({ step }) => stepIdOf(step) === shape)) return shape;
    const heir = requests.find(({ role, route }) => role === 'write' && route === stepNameOf(shape));
    return heir === undefined ? shape : stepIdOf(heir.step);
  });
}

/** The held shape, its call, the other request and the variant. */
const idOfPair = /^(suite\..+?#[\da-f]{4})(\/.*\/with\/)(another-request|suite\..+#[\da-f]{4})(\/late)?$/;

/**
 * A job that writes during a request changes its shape, so two requests may share one in this recording, and not in the next. The ID
 * then stands for the pair of the same routes that has kept most of its shapes. Undefined if there is no such pair.
 */
export function withCurrentPair(id: string, pairs: readonly RecordedPair[]): string | undefined {
  const [, held, call, partner, variant = ''] = idOfPair.exec(id) ?? [];
  if (held === undefined || partner === undefined || partner === held) return undefined;
  const other = partner === 'another-request' ? held : partner;
  const [best] = pairs
    .flatMap(([a, b]): RecordedPair[] => [
      [a, b],
      [b, a],
    ])
    .filter(([a, b]) => a.route === stepNameOf(held) && b.route === stepNameOf(other))
    .map(([a, b]) => ({ held: stepIdOf(a.step), other: stepIdOf(b.step) }))
    .map((now) => ({ ...now, kept: Number(now.held === held) + Number(now.other === other) }))
    .sort((a, b) => b.kept - a.kept);
  if (best === undefined) return undefined;
  return `${best.held}${call}${best.held === best.other ? 'another-request' : best.other}${variant}`;
}
