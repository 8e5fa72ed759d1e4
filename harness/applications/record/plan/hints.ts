/** What names and formats suggest about a value. That orders the tries; the replays decide. */
import { isSecretName } from '#harness/core/secrets/classify';
import { type Exchange, graphqlOf, withoutQuery } from '../capture/exchange.ts';

/** Such a number also occurs by chance, so finding it in an answer proves nothing. */
export const isSmallNumber = (text: string): boolean => /^\d{1,5}$/.test(text);

export const isUuid = (text: string): boolean => /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text);

/** Such as `a1c07e55`, `PROJ-12` or `kTzQvbXw`, but not `lastLogin`. */
export function looksGenerated(text: string): boolean {
  const isLongWord = /^\S{6}\S*$/.test(text);
  if (!isLongWord) return false;
  const hasDigit = /\d/.test(text);
  const isTooLongForAWord = /^[a-z]{20}[a-z]*$/i.test(text);
  // In camel case, a capital starts a word of three letters or more, or the final `Id`.
  const hasStrayCapital = /[a-z][A-Z](?![a-z]{2}|d$)/.test(text);
  return hasDigit || isTooLongForAWord || hasStrayCapital;
}

/** The `field` of the account in Basic authentication. */
export const basicUser = 'Basic username';

export const isPasswordName = (field: string): boolean =>
  /passw|passphrase|(?<![a-z])(pass|pwd?|pin)(?![a-z])/i.test(field) && isSecretName(field);

export const isTokenName = (field: string): boolean =>
  /csrf|xsrf|nonce|authenticity/i.test(field) || isSecretName(field, 'parameter') || isSecretName(field, 'field');

/** A server makes `plum-cake` of `Plum cake`. A fresh name stands for both. */
export const slugOf = (text: string): string => text.toLowerCase().replace(/[ _]/g, '-');

export const singular = (word: string): string => word.replace(/ies$/, 'y').replace(/(?<!s|alia|statu)s$/, '');

/** @example wordsOf('ownerIds') // ['owner', 'id'] */
export const wordsOf = (name: string): string[] =>
  (name.replace(/([a-z])([A-Z])/g, '$1 $2').match(/[a-z]+/gi) ?? []).map((word) => singular(word.toLowerCase()));

const identifying = /^(i?id|pk|[gu]?uid|uuid|number|slug|key|code)$/;
const meaningless = /^(api|v|json|php|data|value|result|add|new|create|edit|change|update|save|get)$/;

export const isIdName = (name: string): boolean => identifying.test(wordsOf(name).at(-1) ?? '');

/** Its value selects a behaviour, so another one would change the task even if it is accepted. */
export const isSettingName = (name: string): boolean => /(status|state|type|kind|format|action|role|mode)$/i.test(name);

export const isVersionName = (name: string): boolean => /(version|rev|revision|etag|match)$/i.test(name);

/** The kind of thing that a field or a route names: `customer` for both `customerId` and `/api/customers/create`. */
export const nounOf = (name: string): string | undefined =>
  wordsOf(name.replace(/(?<=\w[/.])list\/?$/, '')).findLast(
    (word) => !identifying.test(word) && !meaningless.test(word),
  );

/** A field may name the role of a thing instead of its kind: an `assignee` is a user, and a `parent` can be anything. */
export const isRoleOf = (role: string, kind = ''): boolean =>
  /^(from|to|parent|source|target)$/.test(role) ||
  (/^(owner|author|assignee|member|recipient)$/.test(role) && /^(user|account|person)$/.test(kind));

/** The operation of a request whose path does not name it: the field of GraphQL, the `method` of JSON-RPC, or a form's `action`. */
export function operationOf(exchange: Exchange): string | undefined {
  const { path, body } = exchange;
  const field = /(?:^|(?:query|mutation)\b[^{]*)\{\s*(?:\w+\s*:\s*)?(\w+)/.exec(graphqlOf(exchange) ?? '');
  const method = body.includes('"jsonrpc"') ? /"method":\s*"([\w.]+)"/.exec(body) : null;
  return (field ?? method ?? /[?&]action=([a-z_.-]+)(&|$)/i.exec(`${path}&${body}`))?.[1];
}

/** The words that say what a request does: its path without IDs, and its operation. */
export function routeOf(exchange: Exchange): string {
  const path = withoutQuery(exchange.path).replace(/[^/]+/g, (part) =>
    looksGenerated(part) || isSmallNumber(part) ? '*' : part,
  );
  return [path, operationOf(exchange) ?? []].flat().join('/');
}

export const suggestsLogin = (exchange: Exchange): boolean =>
  /log[-_]?[io]n|sign[-_]?in|session|token|authenticate|with-?password|auth(\/local)?\/?$/i.test(routeOf(exchange));

/** `name` and `user[email]` are usually the client's to choose, and so is a text with the time in it. `planName` usually is not. */
export function suggestsFresh(field: string, text: string): boolean {
  if (isUuid(text))
    return nounOf(field) === undefined || /request|client|transaction|idempot|event|message/i.test(field);
  if (/^[\d.]+$|\/|^[A-Z]+(_[A-Z]+)+$/.test(text)) return false;
  const last = /[^[\].]*(?=[[\]]*$)/.exec(field)?.[0] ?? '';
  return (
    /^(_?id|names?|login|handle|sku|label|subject|ref|reference)$|(title|slug|user_?names?|idempotency.?key)$/i.test(
      last,
    ) || /^\S+@\S+\.\w+$|\d{10}/.test(text)
  );
}

/** Clients add these by themselves, so a flow is tried without them. */
export const isIncidentalHeader = (name: string, value: string): boolean =>
  name === 'accept'
    ? !/^application\/[\w.+-]*json/.test(value)
    : /^(user-agent|referer|origin|accept-.*|sec-.*|cache-control|pragma|priority|dnt|te|upgrade-.*|baggage|.*trace.*|x-(forwarded-.*|b3-.*|client-data|(request|correlation)-id))$/.test(
        name,
      );
