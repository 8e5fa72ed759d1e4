/** Which actions a selection of points is about. */
import { HarnessError } from '../../core/util/errors.ts';
import type { Application } from '../actions/workload.ts';
import { suggestion } from '../mistakes.ts';

/**
 * The name of a flow stands for all of its steps.
 *
 * @throws HarnessError if a name is not that of an action, a flow or a step
 */
export function actionsNamed(names: readonly string[], { actions }: Application): readonly string[] {
  const namesOf = (action: string): readonly string[] => [actions.get(action)?.step?.flow ?? action, action];
  const all = [...actions.keys()];
  const known = [...new Set(all.flatMap(namesOf))];
  const stray = names.find((name) => !known.includes(name));
  if (stray === undefined) return all.filter((action) => namesOf(action).some((name) => names.includes(name)));
  throw new HarnessError({
    code: 'bad-usage',
    message: `--action: there is no action \`${stray}\`.`,
    hint: suggestion(stray, known),
  });
}
