/** The code of a first plan, before any replay. */
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { hostileStrings } from '#reports/fixtures';
import type { Exchange } from '../capture/exchange.ts';
import { warningsAbout } from '../check/explain.ts';
import { firstPlan } from '../plan/plan.ts';
import { selectRequests } from '../plan/requests.ts';
import { stepsFor } from '../plan/steps.ts';
import { Code, joined, sourceOf } from './code.ts';
import { configText, programOf } from './config.ts';

const textOf = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));
const typeOf = (value: unknown) => (typeof value === 'string' ? 'text/html' : 'application/json');

function exchange(line: string, body: unknown, response: unknown, more: Partial<Exchange> = {}): Exchange {
  const [method = '', path = '', status = '200'] = line.split(' ');
  const type = body instanceof URLSearchParams ? 'application/x-www-form-urlencoded' : 'application/json';
  return {
    method,
    path,
    status: Number(status),
    body: body === null ? '' : body instanceof URLSearchParams ? String(body) : textOf(body),
    response: textOf(response),
    headers: { 'content-type': type, ...more.headers },
    responseHeaders: { 'content-type': typeOf(response), ...more.responseHeaders },
  };
}

const planOf = async (...recording: Exchange[]) => firstPlan(stepsFor((await selectRequests(recording)).requests));

async function configOf(...recording: Exchange[]): Promise<string> {
  const site = { name: 'shop', publicUrl: undefined, uploads: 'uploads' };
  return configText(site, [], programOf(site, [{ name: 'main', plan: await planOf(...recording) }]));
}

const created = exchange(
  'POST /carts 201',
  { name: 'weekend' },
  { id: 1, uid: 'LI0J54VqGG' },
  { responseHeaders: { etag: '"3"' } },
);

test.each<[string, Exchange[], string]>([
  ['a small number of another type stays', [exchange('PUT /carts/1', { productId: 1 }, {})], '{ productId: 1 }'],
  [
    'a number becomes text',
    [exchange('POST /pay', new URLSearchParams('cart=1'), {})],
    'cart: String(outputs.createCart.id)',
  ],
  ['an ID may have an extension', [exchange('DELETE /carts/1.json', null, {})], 'createCart.id}.json`'],
  [
    'a field may name a role',
    [exchange('POST /moves', { from: 1, amount: 1 }, {})],
    '{ from: outputs.createCart.id, amount: 1 }',
  ],
  [
    'an ID may be inside a text',
    [exchange('POST /links', { source: 'carts:/LI0J54VqGG/x' }, {})],
    'outputs.createCart.uid}/x`',
  ],
  [
    'a token may follow `password` in a path',
    [exchange('POST /password/LI0J54VqGG', {}, {})],
    'outputs.createCart.uid}',
  ],
  [
    'a word after `auth` stays',
    [exchange('GET /', null, '<a href="/auth/group/">'), exchange('POST /auth/group/', {}, {})],
    "'/auth/group/'",
  ],
  ['an ID may be a key', [exchange('POST /sort', { LI0J54VqGG: 5 }, {})], '{ [outputs.createCart.uid]: 5 }'],
  [
    'an ID may be in a JSON parameter',
    [exchange(`GET /find?where=${encodeURIComponent('{"uid":"LI0J54VqGG"}')}`, null, [])],
    'outputs.createCart.uid}%22',
  ],
  [
    'an ID may be in a GraphQL text',
    [exchange('POST /graphql', { query: 'mutation { pay(cartId: 1) { id } }' }, {})],
    'outputs.createCart.id})',
  ],
  [
    'an ETag comes from its header',
    [exchange('PUT /carts/1', {}, {}, { headers: { 'if-match': '"3"' } })],
    "'if-match': outputs.createCart.etag",
  ],
  [
    'an item of a list is found by its name',
    [exchange('GET /lists', null, [{ id: 8 }, { id: 9, name: 'weekend' }]), exchange('DELETE /lists/9', null, {})],
    'outputs.lists.find((one) => one.name === key)?.id',
  ],
])('%s', async (_, later, expected) => {
  expect(await configOf(created, ...later)).toContain(expected);
});

test('a time and a very large number get a warning', async () => {
  const plan = await planOf(
    exchange('POST /offers 201', '{"expiresAt":"2027-01-31T12:00:00Z","count":9007199254740993}', {}),
  );
  expect(warningsAbout(plan)).toEqual([
    expect.stringContaining('`expiresAt` as it was'),
    expect.stringContaining('`count` as text'),
  ]);
});

const secret = 'hunter22-secret';

test.each<[string, Exchange]>([
  ['a field', exchange('POST /users', { account: { password: { first: secret } } }, {})],
  ['a repeated value', exchange('POST /users', { note: `it is ${secret}`, password: secret }, {})],
  ['a number', exchange('POST /cards', { cvv: 2222 }, {})],
  ['a setting', exchange('POST /apps', { pin: 2222, settings: [{ key: 'DB_PASSWORD', value: secret }] }, {})],
  ['a parameter `key`', exchange(`POST /sync?key=${secret}`, {}, {})],
  ['a query', exchange(`POST /users?api_key=${secret}`, {}, {})],
  ['a URL', exchange('POST /hooks', { target: `https://ann:${secret}@hook.example/` }, {})],
  ['a header', exchange('POST /users', {}, {}, { headers: { 'x-api-key': secret } })],
  [
    'Basic authentication',
    exchange('POST /users', {}, {}, { headers: { authorization: `Basic ${btoa(`a:${secret}`)}` } }),
  ],
  ['a cookie', exchange('POST /users', {}, {}, { headers: { cookie: `id=${secret}` } })],
  ['a GraphQL text', exchange('POST /graphql', { query: `mutation { signUp(password: "${secret}") }` }, {})],
  ['XML', exchange('POST /users', `<user><password>${secret}</password></user>`, {})],
])('a secret in %s is not written', async (_, sent) => {
  const config = await configOf(sent);
  expect(config).toContain('.step(');
  expect(config).not.toMatch(new RegExp(`${secret}|2222|${btoa(`a:${secret}`)}`));
});

test.each([...hostileStrings, `\`\${process.exit()}\``, "\\'\n\u2028\0$", `\\\${a}`])(
  'the text %j stays text',
  (text) => {
    const source = sourceOf({ [text]: [text, joined([...text, new Code('key'), text])], ['__proto__']: 1 });
    expect(JSON.stringify(runInNewContext(`(${source})`, { key: '-' }))).toBe(
      JSON.stringify({ [text]: [text, `${text}-${text}`], ['__proto__']: 1 }),
    );
  },
);
