/** A service whose requests come from its actions. */

import type { TestedApplication } from '../applications/points/application.ts';
import { resolveActions } from '../service/actions/action.ts';
import { isFlow } from '../service/actions/flow.ts';
import { assembled } from '../service/actions/workload.ts';
import { mistake, preview } from '../service/mistakes.ts';
import type { Service } from '../service/service.ts';

/** @throws HarnessError if the options need actions that are missing, or nothing checks the actions */
export function applicationOf({
  name,
  actions,
  invariants = [],
  clients,
  checkers = [],
  http,
  hooks,
  setup,
  users,
  accept,
  implements: contracts,
}: Service): TestedApplication | undefined {
  if (!Array.isArray(invariants))
    throw mistake(`\`invariants\` must be a list, not ${preview(invariants)}.`, 'Put them in brackets.');
  if (actions !== undefined) {
    const isChecked = invariants.length + checkers.length > 0;
    if (isChecked || Object.values(actions).some(isFlow)) {
      const resolved = resolveActions(actions);
      return assembled({
        actions: resolved,
        invariants,
        acceptedStatuses: accept?.statuses,
        users: users?.count,
        isChecked,
      });
    }
    throw mistake(
      `The service \`${name}\` has actions, but nothing checks their results.`,
      'Write them as a `flow`, or add an invariant.',
    );
  }
  if (invariants.length > 0 || (clients === undefined && contracts === undefined)) {
    throw mistake(
      `The service \`${name}\` has no actions.`,
      "Add `actions`, such as `{ browse: ({ get }) => get('/') }`.",
    );
  }
  if (users !== undefined) throw mistake('`users` only applies to actions.', 'Add `actions`, or remove it.');
  if (http !== undefined && setup === undefined && hooks === undefined && contracts === undefined) {
    throw mistake(
      '`http` only applies to actions, invariants, `setup`, `hooks` and `implements`.',
      'Pass these options to `httpClient` instead.',
    );
  }
  return undefined;
}
