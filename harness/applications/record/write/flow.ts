/** Writes a plan as code: its steps, and its parts of `users.login` and `setup`. */
import { isSecretName } from '#harness/core/secrets/classify';
import { isIdName, isTokenName, looksGenerated, singular } from '../plan/hints.ts';
import type { Plan, PlannedRequest, Slot, Source, Template } from '../plan/model.ts';
import { decisionFor, messageOf, sectionOf, slotsIn, slotsOf, stepAt, stepsIn } from '../plan/plan.ts';
import { answerOf } from '../plan/sources.ts';
import { access, Code, code, identifier, indented, keyOf, type Part, sourceOf, usesOf, type Value } from './code.ts';
import { blockOf, functionOf, stepCall, width } from './functions.ts';
import { camelCase, sessionNamesOf, stepNamesOf, unique } from './names.ts';
import { type Sending, type Statement, sendingOf } from './sending.ts';
import { pathCode, type Scope, textCode } from './values.ts';

/** A value that a step returns for later ones. */
export interface Output {
  readonly source: Source;
  readonly field: string;
}

/** What the flows of one config file share. */
export interface Shared extends Pick<Scope, 'variables' | 'store'> {
  /** The plans of all flows. They have at most one login and one `setup` between them. */
  readonly plans: readonly Plan[];
  /** The names of those in `http.headers`. */
  readonly headers: readonly string[];
}

const identityOf = ({ part, path, cut }: Source): string =>
  JSON.stringify([part, path, cut], (_, value) => Object(value).recorded ?? value);

export class FlowWriter {
  readonly #plan: Plan;
  readonly #shared: Shared;
  readonly #names: ReadonlyMap<number, string>;

  constructor(plan: Plan, shared: Shared) {
    this.#plan = plan;
    this.#shared = shared;
    this.#names = stepNamesOf(plan);
  }

  /** `flow().step(…).read(…)` */
  flow(): Code {
    const calls = stepsIn(this.#plan, 'flow').map((step) => {
      const isWrite = step.isWrite || this.#plan.writingReads.includes(step.index);
      const isIdempotent = step.isWrite && Object.keys(step.headers).some((name) => name.includes('idempotency'));
      return stepCall(
        isWrite ? 'step' : 'read',
        this.#names.get(step.index) ?? '',
        this.#statementsOf(step),
        isIdempotent,
      );
    });
    return new Code(`flow()\n${indented(calls.map(({ source }) => source).join('\n'))}`, usesOf(calls));
  }

  /** The function for `users.login` or `setup`. */
  once(section: 'login' | 'setup'): Code {
    const last = this.#plan[section] as PlannedRequest;
    const token = section === 'login' ? tokenHeaderOf(this.#plan) : undefined;
    const { take, call } = this.#sendingOf(last);
    const result: Record<string, Value> = {};
    if (token !== undefined) {
      const [scheme, ...rest] = token.value.parts;
      const isBearer = token.name === 'authorization' && scheme === 'Bearer ';
      const value = textCode(isBearer ? { kind: 'text', parts: rest } : token.value, this.#scopeOf(last));
      Object.assign(result, isBearer ? { bearer: value } : { headers: { [token.name]: value } });
    }
    for (const { source, field } of this.#outputsOf(last)) result[field] = take(source);
    const statements = stepsIn(this.#plan, section).flatMap((step): Statement[] => {
      const sending = this.#sendingOf(step);
      const isUsed = step === last ? Object.keys(result).length > 0 : this.#outputsOf(step).length > 0;
      return isUsed ? assigned(sending) : [['await ', sending.call]];
    });
    const isPlain = Object.keys(result).length === 0;
    const all: Statement[] =
      isPlain && statements.length === 1
        ? [['return ', call]]
        : [...statements, ...(isPlain ? [] : [['return ', result] as const])];
    return functionOf(all, width - 2, 'login: ,'.length);
  }

  headersOf(step: PlannedRequest): Readonly<Record<string, Part>> {
    const own = ownHeadersOf(this.#plan, step).filter(([name]) => !this.#shared.headers.includes(name));
    return Object.fromEntries(own.map(([name, value]) => [name, textCode(value, this.#scopeOf(step))]));
  }

  #statementsOf(step: PlannedRequest): Statement[] {
    const sending = this.#sendingOf(step);
    const wait = this.#plan.waits.get(step.index);
    const fields = this.#outputsOf(step)
      .filter(({ source }) => !this.#isInBody(source))
      .map(({ source, field }): [string, Code] => [field, sending.take(source)]);
    if (wait?.until)
      fields.push([
        'isDone',
        code`${pathCode(new Code('answer'), wait.until.path, this.#scopeOf(step))} === ${wait.until.value}`,
      ]);
    if (fields.length === 0) {
      const isDirect = sending.after.length === 0 && sending.result.source === sending.variable;
      return isDirect ? [['return ', sending.call]] : [...assigned(sending), ['return ', sending.result]];
    }
    const statements: Statement[] = [...assigned(sending), ['return ', this.#resultOf(step, fields)]];
    return wait === undefined
      ? statements
      : [['return ', code`${identifier('poll')}(async () => ${blockOf(statements, width - 2)})`]];
  }

  /** A JSON object stays in the result, because it shows what a client can see. Of a page, only the values stay. */
  #resultOf(step: PlannedRequest, fields: readonly (readonly [string, Code])[]): Value {
    if (!this.#keepsBody(step)) return Object.fromEntries(fields);
    const items = fields.map(([field, { source }]) => `${keyOf(field)}: ${source}`);
    return new Code(`{ ...answer, ${items.join(', ')} }`, usesOf(fields));
  }

  #keepsBody(step: PlannedRequest): boolean {
    const { json } = answerOf(step.hops);
    const isPlainList = this.#outputsOf(step).every(({ source }) => source.part === 'json' && !source.cut);
    return json !== undefined && !this.#plan.waits.has(step.index) && (!Array.isArray(json) || isPlainList);
  }

  #isInBody({ step, part, cut }: Source): boolean {
    return part === 'json' && cut === undefined && this.#keepsBody(stepAt(this.#plan, step) as PlannedRequest);
  }

  #outputsOf(step: PlannedRequest): Output[] {
    const section = sectionOf(this.#plan, step);
    const isShared = section !== 'flow' && step === this.#plan[section];
    const uses = isShared
      ? this.#shared.plans.flatMap((plan) => usesIn(plan, plan[section]))
      : usesIn(this.#plan, step);
    const outputs = new Map<string, Output>();
    for (const { slot, source } of uses) {
      const inBody = isShared || this.#plan.waits.has(step.index) ? [] : Object.keys(Object(answerOf(step.hops).json));
      const taken = ['bearer', 'headers', ...inBody, ...[...outputs.values()].map(({ field }) => field)];
      if (!outputs.has(identityOf(source)))
        outputs.set(identityOf(source), { source, field: unique(fieldFor(slot), taken) });
    }
    return [...outputs.values()];
  }

  #sendingOf(step: PlannedRequest): Sending {
    const plan = this.#plan;
    const section = sectionOf(plan, step);
    const token = step === plan.login ? tokenHeaderOf(plan)?.source : undefined;
    const used = [...this.#outputsOf(step).map(({ source }) => source), ...(token ? [token] : [])];
    const suffix = section === 'flow' || step === plan[section] ? '' : String(stepsIn(plan, section).indexOf(step) + 1);
    return sendingOf(
      step,
      { ...messageOf(plan, step), headers: this.headersOf(step), used, suffix },
      this.#scopeOf(step),
    );
  }

  #scopeOf(step: PlannedRequest): Scope {
    const { variables, store } = this.#shared;
    const refer: Scope['refer'] = (source) => {
      const producer = stepAt(this.#plan, source.step) as PlannedRequest;
      const section = sectionOf(this.#plan, producer);
      const type =
        source.cut || source.path.every((selector) => typeof selector === 'string') ? source.type : undefined;
      if (section !== 'flow' && section === sectionOf(this.#plan, step))
        return { code: this.#sendingOf(producer).take(source), type };
      const output = this.#outputsOf(producer).find((one) => identityOf(one.source) === identityOf(source));
      const field = new Code(access(output?.field ?? ''));
      if (section === 'login') return { code: code`${identifier('user')}.data${field}`, type: undefined };
      if (section === 'setup') return { code: code`${identifier('data')}${field}`, type: undefined };
      const result = new Code(`outputs.${this.#names.get(producer.index)}`, ['outputs']);
      return { code: this.#isInBody(source) ? pathCode(result, source.path, scope) : code`${result}${field}`, type };
    };
    const scope: Scope = { plan: this.#plan, variables, store, visitor: this.#visitorOf(step), refer };
    return scope;
  }

  /** A flow with one person needs no name for that person. */
  #visitorOf(step: PlannedRequest): string {
    const { login } = this.#plan;
    if (sectionOf(this.#plan, step) !== 'flow' || step.exchange.to !== undefined) return '';
    const steps = stepsIn(this.#plan, 'flow').filter(({ exchange }) => exchange.to === undefined);
    const names = sessionNamesOf(steps);
    const first = steps.find(({ session }) => session !== undefined);
    const isAlone = step.session === undefined ? first === undefined || step.index < first.index : names.size === 2;
    const hasUsers = this.#shared.plans.some((plan) => plan.login !== undefined);
    const isDefault = hasUsers ? login !== undefined && step.session === login.session : isAlone;
    // Tokens stand in the headers, so only cookies must be kept apart.
    const hasCookies = hasUsers || steps.some(({ hops }) => hops.some((hop) => 'set-cookie' in hop.responseHeaders));
    return isDefault || !hasCookies ? '' : `session(${sourceOf(names.get(step.session) ?? '')}).`;
  }
}

const assigned = ({ variable, call, after }: Sending): Statement[] => [[`const ${variable} = await `, call], ...after];

function sourceFor(plan: Plan, slot: Slot): Source | undefined {
  const { choice } = decisionFor(plan, slot);
  return choice.kind === 'taken' ? choice.source : undefined;
}

/** The header in which the user's requests repeat the token from the login. */
function tokenHeaderOf(
  plan: Plan,
): { readonly name: string; readonly value: Template; readonly source: Source } | undefined {
  const own = stepsIn(plan, 'flow').filter(({ session }) => session === plan.login?.session);
  for (const [name, value] of own.flatMap(({ message }) => Object.entries(message.headers))) {
    const [source, ...others] = slotsIn(value).map((slot) => sourceFor(plan, slot));
    if (source && source.step === plan.login?.index && others.length === 0 && isSecretName(name, 'header'))
      return { name, value, source };
  }
  return undefined;
}

function ownHeadersOf(plan: Plan, step: PlannedRequest): [string, Template][] {
  const token = step.session === plan.login?.session ? tokenHeaderOf(plan) : undefined;
  return Object.entries(messageOf(plan, step).headers).filter(
    ([name, value]) => name !== token?.name || !slotsIn(value).some((slot) => sourceFor(plan, slot) === token.source),
  );
}

/** The slots that take a value from a step. */
function usesIn(plan: Plan, producer: PlannedRequest | undefined): { readonly slot: Slot; readonly source: Source }[] {
  return plan.steps.flatMap((step) => {
    const sent = (slot: Slot): boolean =>
      slot.part !== 'header' || ownHeadersOf(plan, step).some(([, value]) => slotsIn(value).includes(slot));
    return slotsOf(plan, [step]).flatMap((slot) => {
      const source = sourceFor(plan, slot);
      return source !== undefined && source.step === producer?.index && sent(slot) ? { slot, source } : [];
    });
  });
}

/** Histories mask an output by its name, so that of a token says what it is. */
function fieldFor({ part, field, recorded }: Slot): string {
  if (part === 'path') return looksGenerated(field) || isIdName(field) ? 'id' : camelCase(`${singular(field)} id`);
  const name =
    camelCase(
      field.replace(/^x-/, '').replace('authorization', 'token').replace(/ID$/, 'Id').replace('if-match', 'etag'),
    ) || 'value';
  const isToken =
    looksGenerated(recorded) && (isTokenName(field) || (part === 'header' && isSecretName(field, 'header')));
  return isToken && !isSecretName(name, 'field') && !/nonce/i.test(name) ? `${name}Token` : name;
}

/** What `setup` returned in the recording. */
export function setupDataOf(plan: Plan): Record<string, string> {
  return Object.fromEntries(usesIn(plan, plan.setup).map(({ slot }) => [fieldFor(slot), slot.recorded]));
}
