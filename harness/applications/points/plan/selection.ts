/** Which actions and points the user has named. */

import { closest } from 'fastest-levenshtein';
import type { PointInfo } from '#harness/core/test/points';
import { HarnessError } from '#harness/core/util/errors';
import type { Application } from '#harness/service/actions/workload';
import { suggestion } from '#harness/service/mistakes';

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

/** @throws HarnessError if an ID names no action. No container has started by then. */
export function actionsOf(ids: readonly string[], { actions }: Application): readonly string[] {
  const names = [...actions.keys()];
  const stray = ids.find((id) => !names.some((name) => id.startsWith(`${name}/`)));
  if (stray === undefined) return names.filter((name) => ids.some((id) => id.startsWith(`${name}/`)));
  throw new HarnessError({
    code: 'bad-usage',
    message: `\`${stray}\` is not the ID of a point.`,
    hint: `An ID starts with an action (${names.join(', ')}), as in \`${names[0]}/api/lose-reply/db:COMMIT\`. --list shows all IDs.`,
  });
}

export function noSuchPoint(id: string, points: readonly PointInfo[]): HarnessError {
  const ids = points.map((point) => point.id);
  return new HarnessError({
    code: 'no-match',
    message: `There is no point \`${id}\` among this run's points.`,
    hint: `${ids.length === 0 ? '' : `Did you mean \`${closest(id, ids)}\`? `}A fix can move or remove a point, so after one, run the command without --point.`,
  });
}
