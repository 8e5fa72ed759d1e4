/** Takes requests apart into templates with slots. */
import { isSecretName } from '#harness/core/secrets/classify';
import { converted } from '#harness/core/secrets/escapes';
import { withoutQuery } from '../capture/exchange.ts';
import { Upload } from './content.ts';
import type { FilledForm } from './forms.ts';
import { basicUser, isIdName, isIncidentalHeader, isPasswordName } from './hints.ts';
import type { Body, Message, PlannedRequest, Position, Slot, Template } from './model.ts';
import { slotsIn } from './plan.ts';
import type { Request } from './requests.ts';
import { Slots } from './slots.ts';

/** The three parts of `https://shop/cart?item=7`. Each may be missing. */
const sitePathAndQuery = /^(https?:\/\/[^/]*)?([^?]*)(?:\?(.*))?$/s;
/** Each value of such an object is a password, as in `{ "newPassword": { "first": "…", "second": "…" } }`. */
const holdsPasswords = /password$/i;
/** The values of such an object are secrets, as in `{ "credentials": { "pin": "…" } }`, unless their key `describesAccount`. */
const holdsSecrets = /(secret|credential)s?$/i;
const describesAccount = /user|mail|name|type/i;
/** These are sent as they were recorded, even if an earlier answer had `application/json` as a value. */
const formatHeader = /^(accept|content-type|x-requested-with)$/;
/** Submitting a form needs none of these from the recording: `x-csrf-token`, for example, comes from its page. */
const headerOfForm = /^(accept|origin|x-requested-with|content-type)$|csrf/;
/** The `Bearer ` of `Bearer abc123`. */
const authScheme = /^[a-z]+ (?=\S+$)/i;

export function stepsFor(requests: readonly Request[]): PlannedRequest[] {
  const slots = new Slots(requests);
  return requests.map((request) => stepFor(request, slots));
}

function stepFor(request: Request, slots: Slots): PlannedRequest {
  const { exchange, content, form } = request;
  const partsOf = (text: string, part: Position['part'], field: string, as = request): Template['parts'] =>
    slots.partsOf(text, { part, field }, as);

  function urlOf(url: string, as = request): Template {
    const [, site = '', path = '', query] = sitePathAndQuery.exec(url) ?? [];
    const decoded = (text: string, part: 'path' | 'query', field: string): Template['parts'] =>
      partsOf(converted(decodeURIComponent, text), part, field, as).map((one) =>
        typeof one === 'string' ? encodedForUrl(one) : one,
      );
    const segments = path.split('/').flatMap((one, at, all) => ['/', ...decoded(one, 'path', all[at - 1] ?? '')]);
    const parameters = (query?.split('&') ?? []).flatMap((pair, at) => {
      const [name = '', value] = pair.split(/=(.*)/s);
      const rest = value === undefined ? [] : ['=', ...decoded(value.replaceAll('+', ' '), 'query', name)];
      return [at === 0 ? '?' : '&', name, ...rest];
    });
    return { kind: 'url', parts: [site, ...segments.slice(1), ...parameters] };
  }

  function bodyOf(value: unknown, field: string): Body {
    if (value instanceof Upload) return { kind: 'upload', file: value };
    if (Array.isArray(value)) return { kind: 'list', items: value.map((item) => bodyOf(item, field)) };
    if (value === null || typeof value === 'boolean') return { kind: 'literal', value };
    if (typeof value !== 'object')
      return { kind: typeof value === 'number' ? 'number' : 'text', parts: partsOf(String(value), 'body', field) };
    const entries = Object.entries(value).map(([key, item]) => {
      const name: Template = { kind: 'text', parts: slots.keyPartsOf(key, field, request) };
      return [name, bodyOf(item, fieldFor(key, value, field))] as const;
    });
    return { kind: 'object', entries };
  }

  function fieldFor(key: string, object: object, outer: string): string {
    if ((form?.passwordNames.includes(key) || holdsPasswords.test(outer)) && !isPasswordName(key)) return 'password';
    if (holdsSecrets.test(outer) && !describesAccount.test(key)) return `${outer}.${key}`;
    // As in `{ "owner": { "id": 7 } }`.
    if (key === 'id' && outer !== '') return `${outer}.id`;
    if (key !== 'value') return key;
    // As in `{ "name": "API_TOKEN", "value": "…" }`.
    const siblings = ['name', 'key', 'type'].map((sibling) => String(Object(object)[sibling]));
    return [outer, ...siblings].find((label) => isSecretName(label, 'field')) ?? key;
  }

  const onlyReading = { ...request, isWrite: false };
  function headerOf(name: string, value: string): Template {
    if (name === 'referer') return urlOf(value, onlyReading);
    if (isIncidentalHeader(name, value) || formatHeader.test(name)) return { kind: 'text', parts: [value] };
    const [user = '', password] = basicCredentialsIn(value);
    if (password !== undefined) {
      const account = partsOf(user, 'header', basicUser);
      return { kind: 'basic-auth', parts: [...account, ':', ...partsOf(password, 'header', 'password')] };
    }
    const scheme = authScheme.exec(value)?.[0] ?? '';
    return { kind: 'text', parts: [scheme, ...partsOf(value.slice(scheme.length), 'header', name)] };
  }

  const path = urlOf(exchange.path);
  const body = bodyOf(content.value, '');
  const headers = Object.entries(request.headers).map(([name, value]) => [name, headerOf(name, value)] as const);
  function submitting({ page, changed, action }: FilledForm): Message {
    // A list has a form in each row. The recorded one may be the only one, but that of a replay is not.
    const namesRow = (slot: Slot): boolean => isOwn(slot) && !page.includes(slot.recorded);
    const ids = slotsIn(body).filter(
      (slot) => isIdName(slot.field) && namesRow(slot) && Object(content.value)[slot.field] === slot.recorded,
    );
    const target = slotsIn(path).some((slot) => slot.part === 'path' && namesRow(slot))
      ? withoutQuery(exchange.path)
      : action;
    return {
      path: urlOf(page, onlyReading),
      headers: Object.fromEntries(headers.filter(([name]) => !headerOfForm.test(name))),
      body: bodyOf({ ...changed, ...Object.fromEntries(ids.map(({ field, recorded }) => [field, recorded])) }, ''),
      ...(target !== undefined && { action: urlOf(target, onlyReading) }),
    };
  }
  const asForm = form && submitting(form);
  return { ...request, message: { path, body, headers: Object.fromEntries(headers) }, asForm };
}

/** Whether the value belongs to this run of the flow: it is fresh, or taken from a known place in an answer. */
function isOwn({ choices: [likeliest] }: Slot): boolean {
  if (likeliest?.kind === 'same') return isOwn(likeliest.slot);
  if (likeliest?.kind === 'taken') return likeliest.source.part !== 'text' || likeliest.source.cut?.near !== undefined;
  return likeliest?.kind === 'fresh';
}

/** The user and the password of `Basic YW5uOnNlY3JldA==`. The password may contain colons. */
function basicCredentialsIn(header: string): readonly string[] {
  const scheme = 'basic ';
  if (!header.toLowerCase().startsWith(scheme)) return [];
  return converted(atob, header.slice(scheme.length)).split(/:(.*)/s);
}

/** Leaves the characters that a route may have, as in `/v1/orders:cancel`. */
export const encodedForUrl = (text: string): string =>
  converted(encodeURIComponent, text).replace(/%(3A|40|2C|24)/g, decodeURIComponent);
