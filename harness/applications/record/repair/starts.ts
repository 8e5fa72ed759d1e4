/** The plans that a repair starts from. They differ in what runs only once: the login of an existing account, and its creation. */
import { isPasswordName, suggestsLogin } from '../plan/hints.ts';
import type { Plan, PlannedRequest } from '../plan/model.ts';
import { decisionFor, dropping, firstPlan, sectionOf, slotsIn, stepsIn } from '../plan/plan.ts';
import { isLogout } from './spare.ts';

const passwordsOf = ({ message }: PlannedRequest): string[] =>
  slotsIn(message.body)
    .filter(({ field }) => isPasswordName(field))
    .map(({ recorded }) => recorded);

const hasPassword = (step: PlannedRequest): boolean => step.isWrite && passwordsOf(step).length > 0;

/** The fields that were typed, without the hidden ones. */
const accountOf = ({ form, content }: PlannedRequest): string => JSON.stringify(form?.changed ?? content.value);

/** The likeliest first. @param others the finished plans of the same config file, which has one login and one `setup` */
export function startsFor(steps: readonly PlannedRequest[], others: readonly Plan[]): Plan[] {
  const plain = firstPlan(steps);
  const withLogin = (plan: Plan): Plan[] => {
    const login = loginIn(plan);
    const shared = others.find((other) => other.login)?.login;
    if (login === undefined || (shared !== undefined && accountOf(shared) !== accountOf(login))) return [plan];
    // All runs of the flow share the session, so it must not end.
    const logout = steps.find(
      (step) => step.session === login.session && step.index > login.index && isLogout(step, steps),
    );
    const ending = steps.filter((step) => logout && step.session === login.session && step.index >= logout.index);
    return [dropping({ ...plan, login }, ending), plan];
  };
  // Many applications accept only one first administrator, or treat the first account as one.
  const first = steps.find(({ isWrite }) => isWrite);
  const sharedSetup = others.find((other) => other.setup)?.setup;
  const maySetUp =
    first !== undefined &&
    hasPassword(first) &&
    !suggestsLogin(first.exchange) &&
    (sharedSetup ?? first).index === first.index;
  const setUp = maySetUp ? withLogin({ ...plain, setup: first }).slice(0, 1) : [];
  const isLikelySetup =
    sharedSetup !== undefined || /setup|install|first|init|admin$/i.test(first?.exchange.path ?? '');
  const all = isLikelySetup ? [...setUp, ...withLogin(plain)] : [...withLogin(plain), ...setUp];
  return all.filter((plan) => plan === plain || stepsIn(plan, 'flow').some(({ isWrite }) => isWrite));
}

export function isOnlyLogin(plan: Plan): boolean {
  const others = plan.steps.filter((step) => step.isWrite && !isLogout(step, plan.steps));
  return others.every((step) => hasPassword(step) && suggestsLogin(step.exchange));
}

/** The first request with a password that needs nothing from the flow, and that later requests depend on. */
function loginIn(plan: Plan): PlannedRequest | undefined {
  const steps = stepsIn(plan, 'flow');
  const hasSessions = steps.some(({ session }) => session !== undefined);
  return steps.find((step) => {
    if (!hasPassword(step) || (hasSessions && step.session === undefined)) return false;
    const isFresh = slotsIn(step.message.body).some((slot) => decisionFor(plan, slot).choice.kind === 'fresh');
    const asLogin = { ...plan, login: step };
    // A guest's cart must be filled in each run.
    const followsWork = steps.some((one) => one !== step && one.isWrite && sectionOf(asLogin, one) === 'login');
    return !isFresh && !followsWork && (suggestsLogin(step.exchange) || step.session === step.index);
  });
}
