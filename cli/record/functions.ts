/** Writes a step or a login as a function. */
import { access, Call, Code, code, identifier, indented, joined, keyOf, sourceOf, usesOf, type Value } from './code.ts';
import type { RecordedFlow } from './flow.ts';
import type { Origin } from './origins.ts';
import { type Sending, type Statement, sendingOf } from './sending.ts';
import type { Step } from './translate.ts';

/** The columns of a line, without the indentation of a step. */
const width = 118;
const contextNames = ['key', 'user', 'outputs', 'get', 'put', 'post', 'patch', 'remove', 'send', 'form', 'reject'];

/** `.step('pay', …)` */
export function stepSource(step: Step, { freshNames }: RecordedFlow): Code {
  const { isWrite, headers } = step.request;
  const sending = sendingOf(step, [...step.used.keys()]);
  const fields = [...step.used]
    .filter(([, field]) => field !== '')
    .map(([origin, field]) => [field, expressionFor(origin, sending, freshNames)] as const);
  const statements = statementsOf(sending, resultOf(sending, fields));
  const start = `.${isWrite ? 'step' : 'read'}(${sourceOf(step.name)}, `;
  if (isWrite && Object.keys(headers).some((name) => /idempotency/.test(name))) {
    const run = functionOf(statements, width - 2, 1);
    const args = [sourceOf(step.name), run.source, '{ idempotent: true }'];
    return new Code(`.step(\n${indented(args.join(',\n'))},\n)`, run.uses);
  }
  const { source, uses } = functionOf(statements, width, start.length + 2);
  return new Code(`${start}${source}${source.includes('=>\n') ? ',\n' : ''})`, uses);
}

/** The value of `users.login`. */
export function loginSource({ step, token, cookieRead }: NonNullable<RecordedFlow['login']>): Code {
  const sending = sendingOf(step, [...step.used.keys(), ...(token === undefined ? [] : [token.origin])]);
  const valueFrom = (origin: Origin): Code => expressionFor(origin, sending, new Map());
  const result: Record<string, Value> = {};
  if (token?.name === 'authorization' && token.prefix === 'Bearer ') result.bearer = valueFrom(token.origin);
  else if (token !== undefined) result.headers = { [token.name]: joined([token.prefix, valueFrom(token.origin)]) };
  for (const [origin, field] of step.used) result[field] = valueFrom(origin);
  const before: Statement[] = cookieRead === undefined ? [] : [['await ', new Call('get', cookieRead.path)]];
  const isEmpty = Object.keys(result).length === 0;
  const own: Statement[] = isEmpty ? [['return ', sending.call]] : statementsOf(sending, result);
  return functionOf([...before, ...own], width - 2, 'login: ,'.length);
}

/** Undefined if that is what the call returns. */
function resultOf(
  { variable, after, result }: Sending,
  fields: readonly (readonly [string, Code])[],
): Value | undefined {
  if (fields.length === 0) {
    if (result === undefined) return new Code('response.status');
    return after.length === 0 ? undefined : new Code(result);
  }
  // A page is left out, because only a few values are needed from it.
  if (variable !== 'response' || result === undefined) return Object.fromEntries(fields);
  const items = fields.map(([field, { source }]) => `${keyOf(field)}: ${source}`);
  return new Code(`{ ...answer, ${items.join(', ')} }`);
}

const statementsOf = ({ call, variable, after }: Sending, result: Value | undefined): Statement[] =>
  result === undefined ? [['return ', call]] : [[`const ${variable} = await `, call], ...after, ['return ', result]];

/** The expression that takes a value from the response. */
function expressionFor({ place }: Origin, { html }: Sending, freshNames: RecordedFlow['freshNames']): Code {
  switch (place.kind) {
    case 'body':
      return new Code(`answer${place.path.map(access).join('')}`);
    case 'header':
      return code`response.headers.get(${place.name}) ?? ''`;
    case 'location':
      return code`String(response.headers.get('location')).split('/')[${place.segment}]`;
    case 'landing':
      return code`page.path.split('/')[${place.segment}]`;
    case 'link':
      return code`${identifier('linkTo')}(${freshNames.get(place.text) ?? place.text}, ${html}).split('/')[${place.segment}]`;
    case 'tag':
      return code`${identifier('valueNamed')}(${place.name}, ${html})`;
  }
}

/** @param taken the columns of the first line that other code needs */
function functionOf(statements: readonly Statement[], columns: number, taken: number): Code {
  const uses = usesOf(statements.map(([, rest]) => rest));
  const names = contextNames.filter((name) => uses.includes(name));
  // `delete` cannot be the name of a variable.
  const head = `({ ${names.map((name) => (name === 'remove' ? 'delete: remove' : name)).join(', ')} }) =>`;
  const [only] = statements;
  if (only !== undefined && statements.length === 1) {
    const line = `${head} ${sourceOf(only[1])}`;
    const fits = taken + line.length <= columns;
    return new Code(fits ? line : `${head}\n${indented(sourceOf(only[1], columns - 2, 1))}`, uses);
  }
  const lines = statements.map(([start, rest]) => `${start}${sourceOf(rest, columns - 2, start.length + 1)};`);
  return new Code(`async ${head} {\n${indented(lines.join('\n'))}\n}`, uses);
}
