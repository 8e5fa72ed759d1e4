/** Turns the requests of a recording into the steps of a flow. */
import { chooseRequests, cookieReadFor } from './choose.ts';
import { type Part, sourceOf, usesOf } from './code.ts';
import { type Login, loginAmong } from './login.ts';
import type { Request } from './requests.ts';
import { type Step, Translator } from './translate.ts';
import { Variables } from './variables.ts';

export interface RecordedFlow {
  readonly steps: readonly Step[];
  /** The headers that every step sends. The steps do not have them. */
  readonly headers: Readonly<Record<string, Part>>;
  readonly login: (Login & { readonly step: Step; readonly cookieRead: Step | undefined }) | undefined;
  /** By the recorded value. */
  readonly freshNames: ReadonlyMap<string, Part>;
  readonly variables: Variables;
}

/** @param service starts the names of the variables */
export function flowOf(service: string, recorded: readonly Request[]): RecordedFlow {
  const login = loginAmong(recorded);
  const managed = [login?.token?.name, login?.csrf?.header];
  const all = recorded.map((request) => (request === login?.request ? request : withoutHeaders(request, managed)));
  const afterLogin = all.slice(login === undefined ? 0 : all.indexOf(login.request) + 1);
  const firstWrite = all.find(({ isWrite }) => isWrite);
  const cookieRead = firstWrite && cookieReadFor(firstWrite, all);
  const variables = new Variables(service);
  function translated(requests: readonly Request[]) {
    const translator = new Translator(variables, all);
    const loginStep = login && translator.translate(login.request, true);
    const steps = requests.map((request) => translator.translate(request));
    return { loginStep, steps, freshNames: translator.freshNames };
  }

  // The first translation shows which requests are needed. The second leaves no trace of the others.
  const trial = translated(afterLogin);
  const chosen = chooseRequests(trial.steps, [...trial.freshNames.keys()]);
  const { loginStep, steps, freshNames } = translated(
    afterLogin.filter((request) => chosen.includes(request) || request === cookieRead),
  );
  const headers = commonHeadersOf(steps);
  const withOwnHeaders = (step: Step): Step => withoutHeaders(step, Object.keys(headers));
  return {
    steps: steps.map(withOwnHeaders),
    headers,
    login: login &&
      loginStep && {
        ...login,
        step: withoutHeaders(withOwnHeaders(loginStep), [login.csrf?.header]),
        cookieRead: cookieRead && new Translator(variables, all).translate(cookieRead),
      },
    freshNames,
    variables,
  };
}

const withoutHeaders = <Owner extends Request | Step>(owner: Owner, names: readonly (string | undefined)[]): Owner => ({
  ...owner,
  headers: Object.fromEntries(Object.entries(owner.headers).filter(([name]) => !names.includes(name))),
});

function commonHeadersOf(steps: readonly Step[]): RecordedFlow['headers'] {
  const isCommon = ([name, value]: readonly [string, Part]): boolean =>
    !/^(if-|content-type)/.test(name) &&
    !usesOf(value).some((used) => ['key', 'outputs', 'user'].includes(used)) &&
    steps.every(({ headers }) => sourceOf(headers[name] ?? null) === sourceOf(value));
  return Object.fromEntries(Object.entries(steps[0]?.headers ?? {}).filter(isCommon));
}
