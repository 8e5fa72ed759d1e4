/** Names a step after what its request does: `createOrder`, `pay`, `setPriority`, `orders`. */
import { leavesOf } from '#harness/service/json';
import { withoutQuery } from '../capture/exchange.ts';
import { operationOf, singular } from '../plan/hints.ts';
import type { Plan, PlannedRequest } from '../plan/model.ts';
import { decisionFor, sectionOf, slotsIn, stepsIn } from '../plan/plan.ts';

export const camelCase = (text: string): string =>
  (text.match(/[a-z][a-z\d]*/gi) ?? [])
    .map((word, index) => (index === 0 ? word.charAt(0).toLowerCase() : word.charAt(0).toUpperCase()) + word.slice(1))
    .join('');

/** `name`, or the first of `name2`, `name3` and so on that is free. */
export function unique(name: string, taken: readonly string[], separator = ''): string {
  let candidate = name;
  for (let count = 2; taken.includes(candidate); count++) candidate = `${name}${separator}${count}`;
  return candidate;
}

/** By the index of the step. The steps of the flow and its writes get the names without a number. */
export function stepNamesOf(plan: Plan): ReadonlyMap<number, string> {
  const names = new Map<number, string>();
  const rankOf = (step: PlannedRequest): number => (sectionOf(plan, step) === 'flow' ? 0 : 2) + Number(!step.isWrite);
  for (const step of plan.steps.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const name = nameOf(plan, step);
    const taken = ['then', 'constructor', ...names.values()];
    const isPageOfWrite = !step.isWrite && plan.steps.some((one) => one.isWrite && names.get(one.index) === name);
    names.set(step.index, unique(isPageOfWrite ? `${name}Page` : name, taken));
  }
  return names;
}

/** After its last write that is no clean-up, such as `accept-invitation`. It starts each fresh name, so it is short and in lower case. */
export function flowNameOf(plan: Plan): string {
  const writes = stepsIn(plan, 'flow').filter(({ isWrite }) => isWrite);
  const last = writes.slice(1).findLast(({ exchange }) => exchange.method !== 'DELETE') ?? writes.at(-1);
  const words = (last ? nameOf(plan, last) : 'main').replace(/\d/g, '').split(/(?=[A-Z])/);
  return words.slice(0, 2).join('-').toLowerCase();
}

const nameOf = (plan: Plan, step: PlannedRequest): string =>
  camelCase(operationOf(step.exchange) ?? wordsFor(plan, step)).slice(0, 40) || 'request';

function wordsFor(plan: Plan, { exchange, isWrite, content, message }: PlannedRequest): string {
  const { method, path, status } = exchange;
  const values = slotsIn(message.path).filter((slot) => decisionFor(plan, slot).choice.kind !== 'constant');
  const segments = withoutQuery(path)
    .replace(/\.(php|json|html?|aspx?|do)$/, '')
    .split('/')
    .filter((segment) => !/^(|api|v\d+)$/.test(segment));
  const isWord = (segment: string): boolean =>
    /^[a-z_][a-z_.:-]*$/i.test(segment) && !values.some(({ recorded }) => recorded === segment);
  const [last = 'page', before] = segments.filter(isWord).toReversed();
  const endsWithValue = !isWord(segments.at(-1) ?? '');
  // As in `/sign-up/email` and `/groups/7/change`.
  if (before !== undefined && /^(sign|log)-?(up|in)$/.test(before)) return before;
  if (
    before !== undefined &&
    /^(add|new|create|change|edit|update|delete|remove|get)$/.test(last) &&
    !path.includes('.php')
  )
    return isWrite ? `${last} ${singular(before)}` : singular(before);
  const noun = singular(last);
  // As in `/admin/group/`, which would otherwise have the name of `/admin/group/7/`.
  if (!isWrite && !endsWithValue && noun === last && /<table\b/.test(exchange.response)) return `${noun} list`;
  if (!isWrite) return endsWithValue ? noun : last;
  if (method === 'DELETE') return `delete ${noun}`;
  // As in `/carts/7/pay`.
  if (method === 'POST' && !endsWithValue && noun === last) return last;
  if ((status === 201 && method !== 'PATCH') || (method === 'POST' && !endsWithValue)) return `create ${noun}`;
  const [only, ...others] = content.kind === 'json' ? leavesOf(content.value) : [];
  return only !== undefined && others.length === 0 ? `set ${only[0].at(-1)}` : `update ${noun}`;
}

/** After the account that began it: `guest` for `guest-17@example.com`. */
export function sessionNamesOf(steps: readonly PlannedRequest[]): ReadonlyMap<number | undefined, string> {
  const names = new Map<number | undefined, string>([[undefined, 'anonymous']]);
  for (const { session } of steps) {
    if (names.has(session)) continue;
    const fields = steps
      .filter((step) => step.session === session)
      .flatMap(({ message }) => [message.body, ...Object.values(message.headers)].flatMap(slotsIn));
    const account = fields.find(({ field }) => /(e?mail|user_?name|login)\]?$/i.test(field))?.recorded;
    names.set(session, unique(/^[a-z]{2,12}/i.exec(account ?? '')?.[0].toLowerCase() ?? 'person', [...names.values()]));
  }
  return names;
}
