/** Writes the values of a request: constants, variables, fresh names and the outputs of earlier steps. */
import { isSecretName, isSwitch } from '#harness/core/secrets/classify';
import type { Upload } from '../plan/content.ts';
import { basicUser, isPasswordName, isTokenName, isUuid, looksGenerated } from '../plan/hints.ts';
import type { Body, Plan, Selector, Slot, Source, Template } from '../plan/model.ts';
import { aroundKey, decisionFor } from '../plan/plan.ts';
import { encodedForUrl } from '../plan/steps.ts';
import { access, Call, Code, code, Entries, identifier, joined, type Part, type Value } from './code.ts';
import type { Variables } from './variables.ts';

/** What the code of one step can refer to. */
export interface Scope {
  readonly plan: Plan;
  readonly variables: Variables;
  /** What precedes `post` or `cookie`, such as `session('guest').` */
  readonly visitor: string;
  /** The code for a value of an earlier answer. Its type is undefined if TypeScript does not know it. */
  refer(source: Source): { readonly code: Code; readonly type: Source['type'] | undefined };
  /** The path at which an upload is stored. */
  store(file: Upload): string;
}

export function bodyCode(body: Body, scope: Scope): Value {
  switch (body.kind) {
    case 'literal':
      return body.value;
    case 'upload':
      return new Call('upload', scope.store(body.file), body.file.name, body.file.type);
    case 'list':
      return body.items.map((item) => bodyCode(item, scope));
    case 'object':
      return new Entries(body.entries.map(([key, item]) => [textCode(key, scope), bodyCode(item, scope)]));
    case 'number': {
      const [slot] = body.parts;
      const value =
        typeof slot === 'object' && body.parts.length === 1 ? slotCode(slot, scope, 'number') : textCode(body, scope);
      return typeof value === 'string' ? Number(value) : value;
    }
    default:
      return textCode(body, scope);
  }
}

export function textCode({ kind, parts }: Template, scope: Scope): Part {
  function partCode(part: string | Slot): Part {
    if (typeof part === 'string') return kind === 'url' ? part : scope.variables.withoutSecrets(part);
    const value = slotCode(part, scope, 'string');
    if (kind !== 'url') return value;
    if (typeof value === 'string') return encodedForUrl(value);
    // Another value in base64 may have a `+`, although the recorded one has none.
    const mayBeBase64 = part.part === 'query' && /^(?=.*[A-Z]).{16}/.test(part.recorded);
    const isPlain =
      decisionFor(scope.plan, part).choice.kind === 'fresh'
        ? !/[/+&#?]/.test(part.recorded)
        : /^[\w.~-]*$/.test(part.recorded) && !mayBeBase64;
    return isPlain ? value : code`encodeURIComponent(${value})`;
  }
  const text = joined(parts.map(partCode));
  return kind === 'basic-auth' ? joined(['Basic ', code`btoa(${text})`]) : text;
}

function slotCode(slot: Slot, scope: Scope, type: Source['type']): Part {
  const { origin, choice } = decisionFor(scope.plan, slot);
  const converted = (value: Part, has: string | undefined): Part =>
    has === type || typeof value === 'string'
      ? value
      : code`${new Code(type === 'string' ? 'String' : 'Number')}(${value})`;
  switch (choice.kind) {
    case 'constant':
      return converted(constantCode(slot, origin, scope), 'string');
    case 'cookie':
      return code`await ${new Call(`${scope.visitor}cookie`, choice.name)}`;
    case 'fresh': {
      if (choice.format === 'recorded')
        return converted(
          code`${new Call('freshLike', scope.variables.withoutSecrets(origin.recorded), identifier('key'))}`,
          'string',
        );
      const [before, after] = aroundKey(scope.plan, origin);
      return joined([before, identifier('key'), after]);
    }
    case 'taken': {
      const output = scope.refer(choice.source);
      return choice.plus
        ? converted(code`Number(${output.code}) + ${choice.plus}`, 'number')
        : converted(output.code, output.type);
    }
  }
}

export function isSecret({ field, part, recorded }: Slot): boolean {
  // In a path, the field is only the segment before the value, as in `/password/reset`.
  if (part === 'path') return isTokenName(field) && looksGenerated(recorded);
  if (isSwitch(recorded) && !isPasswordName(field)) return false;
  const isRandom = looksGenerated(recorded) && /[a-z\d_]{20}/i.test(recorded) && !isUuid(recorded);
  if (part === 'query' && field === 'key') return looksGenerated(recorded);
  if (part === 'header') return isSecretName(field, 'header') || isRandom;
  return isPasswordName(field) || isTokenName(field) || (isRandom && /key|code/i.test(field));
}

function constantCode(slot: Slot, origin: Slot, { plan, variables }: Scope): Part {
  const { field, recorded, step } = slot;
  if (field === basicUser) return variables.plain('user', recorded);
  if (isSecret(slot) || isSecret(origin))
    return variables.secret(field === 'authorization' ? 'token' : field, recorded);
  const isAccount =
    plan.setup === undefined &&
    step === plan.login?.index &&
    slot.part === 'body' &&
    /(user(_?name)?|e?mail|login|identi\w+|^log)\]?$/i.test(field);
  return isAccount ? variables.plain(field.replace(/^log$/, 'user'), recorded) : variables.withoutSecrets(recorded);
}

/** @example pathCode(answer, ['items', { field: 'name', equals: slot }, 'id']) // answer.items.find((one) => one.name === key)?.id */
export function pathCode(root: Code, path: readonly Selector[], scope: Scope): Code {
  return path.reduce((parent: Code, selector, at) => {
    const mayLack = at > 0 && typeof path[at - 1] !== 'string';
    const next = (source: string): Code => new Code(mayLack ? source.replace(/^\.?/, '?.') : source);
    if (typeof selector !== 'object')
      return code`${parent}${next(selector === -1 ? '.at(-1)' : access(String(selector)))}`;
    const { field, equals } = selector;
    const wanted =
      typeof equals === 'string' ? scope.variables.withoutSecrets(equals) : slotCode(equals, scope, 'string');
    const test =
      field === undefined
        ? code`JSON.stringify(one).includes(${wanted})`
        : code`one${new Code(access(field))} === ${wanted}`;
    return code`${parent}${next('.find')}((one) => ${test})`;
  }, root);
}

/** @param whole the code for the text that has the value */
export function cutCode(whole: Code, { cut }: Source, scope: Scope): Code {
  if (cut === undefined) return whole;
  const { start, end, near, isLast, isEncoded } = cut;
  const options = near ? [{ [near.side]: slotCode(near.name, scope, 'string') }] : isLast ? [{ last: true }] : [];
  const call = new Call('between', whole, scope.variables.withoutKnownSecrets(start), end, ...options);
  return isEncoded ? code`decodeURIComponent(${call})` : code`${call}`;
}
