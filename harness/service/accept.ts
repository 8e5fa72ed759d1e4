/** What a user accepts by name, although it would otherwise prevent a pass. */
import { mistake, preview, refuseUnknownKeys, suggestion } from './mistakes.ts';

/** The `accept` option of `defineService`. */
export interface Accepted {
  /**
   * HTTP statuses that are normal for an action, such as `{ order: [503] }`. An action that gets nothing but 5xx statuses still
   * fails. For an invariant, `[404]` says that its `read` may never find anything.
   */
  readonly statuses?: Readonly<Record<string, readonly number[]>>;
  /** The services that may exit or crash at any time, such as a worker that restarts after 100 jobs. */
  readonly crashes?: readonly string[];
}

type Names = Readonly<Record<'actions' | 'invariants' | 'services', readonly string[]>>;

/** @throws HarnessError for an entry that would have no effect */
export function validateAccepted(accept: Accepted, { actions, invariants, services }: Names): void {
  refuseUnknownKeys('`accept`', accept, ['statuses', 'crashes']);
  const { statuses = {}, crashes = [] } = accept;
  refuseUnknownKeys('`accept.statuses`', statuses, [...actions, ...invariants]);
  for (const [name, list] of Object.entries(statuses)) {
    const [min, max] = actions.includes(name) ? [400, 599] : [404, 404];
    if (Array.isArray(list) && list.every((status) => Number.isInteger(status) && status >= min && status <= max))
      continue;
    const hint = min === max ? 'An invariant takes only [404].' : 'Give a list of statuses from 400 to 599.';
    throw mistake(`\`accept.statuses\` has ${preview(list)} for \`${name}\`.`, hint);
  }
  if (!Array.isArray(crashes)) throw mistake(`\`accept.crashes\` is ${preview(crashes)}.`, 'Give a list of services.');
  const unknown = crashes.find((name) => !services.includes(name));
  if (unknown !== undefined) {
    throw mistake(
      `\`accept.crashes\` names \`${unknown}\`, which is not a service.`,
      suggestion(String(unknown), services),
    );
  }
}
