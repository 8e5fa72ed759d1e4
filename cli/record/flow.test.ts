import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { hostileStrings } from '../../reports/fixtures.ts';
import { Code, joined, sourceOf } from './code.ts';
import type { Exchange } from './exchange.ts';
import { configOf, exchange } from './testing.ts';

test('a JSON API: the login becomes a user, IDs and ETags come from outputs, and a poll counts once', async () => {
  const headers = { authorization: 'Bearer t0k3n-abcdef' };
  const poll = exchange('GET /api/carts/1', null, { id: 1, name: 'weekend' }, { headers });
  const config = await configOf(
    exchange('POST /api/login', { email: 'ann@example.com', password: 'hunter22' }, { token: 't0k3n-abcdef' }),
    exchange('GET /app.js', null, ''),
    exchange('POST /api/products 201', { sku: 'A-1', price: 1 }, { id: 1 }, { headers }),
    exchange('POST /api/carts 422', {}, {}, { headers }),
    exchange('POST /api/carts 201', { name: 'weekend' }, { id: 1 }, { headers, responseHeaders: { etag: 'W/"x1"' } }),
    exchange(
      'PATCH /api/carts/1',
      { productId: 1, quantity: 1 },
      {},
      { headers: { ...headers, 'if-match': 'W/"x1"' } },
    ),
    exchange('POST /api/carts/1/pay', {}, {}, { headers: { ...headers, 'idempotency-key': 'k-77' } }),
    poll,
    poll,
  );
  expect(config).not.toMatch(/hunter22|t0k3n|ann@/);
  expect(config).toMatchInlineSnapshot(`
    "const { SHOP_EMAIL, SHOP_PASSWORD } = process.env;
    if (!SHOP_EMAIL || !SHOP_PASSWORD) throw new Error('set SHOP_EMAIL and SHOP_PASSWORD');

    // Each run of the flow has a fresh name, \`key\`. A read shows what a client can see.
    const main = flow()
      .step('createProduct', ({ key, post }) => post<{ id: number }>('/api/products', { sku: key, price: 1 }))
      .step('createCart', async ({ key, send }) => {
        const response = await send('/api/carts', {
          method: 'POST',
          headers: { 'content-type': 'application/json' },
          body: JSON.stringify({ name: \`\${key}-2\` }),
        });
        const answer = (await response.json()) as { id: number };
        return { ...answer, etag: response.headers.get('etag') ?? '' };
      })
      .step('updateCart', ({ outputs, patch }) =>
        patch(
          \`/api/carts/\${outputs.createCart.id}\`,
          { productId: outputs.createProduct.id, quantity: 1 },
          { 'if-match': outputs.createCart.etag },
        ),
      )
      .step(
        'pay',
        ({ key, outputs, post }) => post(\`/api/carts/\${outputs.createCart.id}/pay\`, {}, { 'idempotency-key': \`\${key}-3\` }),
        { idempotent: true },
      )
      .read('cart', ({ outputs, get }) => get(\`/api/carts/\${outputs.createCart.id}\`));

    const service = defineService({
      name: 'shop',
      users: {
        login: async ({ post }) => {
          const answer = await post<{ token: string }>('/api/login', { email: SHOP_EMAIL, password: SHOP_PASSWORD });
          return { bearer: answer.token };
        },
      },
      actions: { main },
    });
    "
  `);
});

test('forms: hidden fields are left to the page, and an ID comes from a link', async () => {
  const form = (fields: string) => `<form method="post"><input type="hidden" name="csrf" value="c1">${fields}</form>`;
  const redirect = (location: string) => ({ responseHeaders: { location } });
  expect(
    await configOf(
      exchange('GET /login', null, form('<input name="user"><input type="password" name="password">')),
      exchange('POST /login 302', new URLSearchParams('csrf=c1&user=ann&password=hunter22'), '', redirect('/')),
      exchange('GET /groups/add/', null, form('<input name="name"><input name="size" value="5">')),
      exchange('POST /groups/add/ 302', new URLSearchParams('csrf=c1&name=Team&size=5'), '', redirect('/groups/')),
      exchange('GET /groups/', null, '<a href="/groups/6/">Other</a><a href="/groups/7/">Team</a>'),
      exchange('GET /groups/7/', null, form('<input name="name" value="Team"><input name="size" value="5">')),
      exchange('POST /groups/7/ 302', new URLSearchParams('csrf=c1&name=Team&size=6'), '', redirect('/groups/')),
    ),
  ).toMatchInlineSnapshot(`
    "const { SHOP_USER, SHOP_PASSWORD } = process.env;
    if (!SHOP_USER || !SHOP_PASSWORD) throw new Error('set SHOP_USER and SHOP_PASSWORD');

    /** The address of the link with this text. */
    function linkTo(text: string, html: string): string {
      const links = [...html.matchAll(/<a\\s[^>]*?href=["']([^"']*)[^>]*>(.*?)<\\/a>/gs)];
      return links.find(([, , label = '']) => label.replace(/<[^>]*>/g, '').trim() === text)?.[1] ?? '';
    }

    // Each run of the flow has a fresh name, \`key\`. A read shows what a client can see.
    const main = flow()
      .step('addGroup', async ({ key, form, reject }) => {
        const page = await form('/groups/add/', { name: key });
        if (!page.redirected()) reject('the form was shown again');
        return { id: linkTo(key, page.text()).split('/')[2] };
      })
      .read('group', ({ outputs, get }) => get(\`/groups/\${outputs.addGroup.id}/\`))
      .step('updateGroup', async ({ outputs, form, reject }) => {
        const page = await form(\`/groups/\${outputs.addGroup.id}/\`, { size: '6' });
        if (!page.redirected()) reject('the form was shown again');
        return page;
      });

    const service = defineService({
      name: 'shop',
      users: {
        login: ({ form }) => form('/login', { user: SHOP_USER, password: SHOP_PASSWORD }),
      },
      actions: { main },
    });
    "
  `);
});

test('GraphQL: a query is a read, and errors inside a 200 are a refusal', async () => {
  const create = {
    query: 'mutation ($title: String!) { createNote(title: $title) { id } }',
    variables: { title: 'Plan' },
  };
  expect(
    await configOf(
      exchange('POST /graphql', create, { errors: [{ message: 'no' }] }),
      exchange('POST /graphql', create, { data: { createNote: { id: '41' } } }),
      exchange('POST /graphql', { query: '{ note(id: "41") { title } }' }, { data: { note: { title: 'Plan' } } }),
    ),
  ).toMatchInlineSnapshot(`
    "/** GraphQL reports a refusal with the status 200: beside the data, or inside the result. */
    function rejectErrors(answer: unknown, reject: (reason: string) => never): void {
      const { errors, data } = Object(answer);
      const result = Object(Object.values(data ?? {})[0]);
      const error = errors?.[0] ?? result.errors?.[0] ?? result.userErrors?.[0] ?? result.errorCode;
      if (error) reject(error.message ?? JSON.stringify(error));
    }

    // Each run of the flow has a fresh name, \`key\`. A read shows what a client can see.
    const main = flow()
      .step('createNote', async ({ key, post, reject }) => {
        const answer = await post<{ data: { createNote: { id: string } } }>('/graphql', {
          query: 'mutation ($title: String!) { createNote(title: $title) { id } }',
          variables: { title: key },
        });
        rejectErrors(answer, reject);
        return answer;
      })
      .read('note', async ({ outputs, post, reject }) => {
        const answer = await post('/graphql', {
          query: \`{ note(id: \${JSON.stringify(outputs.createNote.data.createNote.id)}) { title } }\`,
        });
        rejectErrors(answer, reject);
        return answer;
      });

    const service = defineService({
      name: 'shop',
      actions: { main },
    });
    "
  `);
});

const created = exchange('POST /carts 201', { name: 'weekend' }, { id: 1 });
const page = (html: string) => exchange('GET /shop', null, html);
const fields = (text: string) => new URLSearchParams(text);

test.each<[string, Exchange[], string]>([
  [
    'a small number of another type stays',
    [created, exchange('PUT /carts/1', { productId: 1 }, {})],
    '{ productId: 1 }',
  ],
  [
    'a number becomes text',
    [created, exchange('POST /pay', fields('cart=1'), {})],
    'cart: String(outputs.createCart.id)',
  ],
  ['an ID may have an extension', [created, exchange('DELETE /carts/1.json', null, {})], 'createCart.id}.json`'],
  [
    'a name in a path is fresh, but not those below it',
    [exchange('PUT /buckets/team 201', {}, {}), exchange('PUT /buckets/team/collections/tasks 201', {}, {})],
    `.step('createCollection', ({ key, put }) => put(\`/buckets/\${key}/collections/tasks\`, {}))`,
  ],
  [
    'an item of a list is found by its name',
    [
      exchange('POST /carts', { name: 'weekend' }, {}),
      exchange('GET /carts', null, [{ id: 8 }, { id: 9, name: 'weekend' }]),
      exchange('DELETE /carts/9', null, {}),
    ],
    'outputs.carts.find((one) => one.name === key)?.id',
  ],
  [
    'an ID comes from a redirect',
    [
      exchange('POST /carts 302', {}, '', { responseHeaders: { location: '/carts/5' } }),
      exchange('DELETE /carts/5', null, {}),
    ],
    "return { locationId: String(response.headers.get('location')).split('/')[2] }",
  ],
  [
    'a CSRF token comes from a page',
    [
      page('<meta name="csrf-token" content="abc123def">'),
      exchange('POST /pay', {}, {}, { headers: { 'x-csrf-token': 'abc123def' } }),
    ],
    "return { csrfToken: valueNamed('csrf-token', answer) }",
  ],
  [
    'a CSRF token comes from a cookie, which a page sets before the login',
    [
      exchange('GET /csrf', null, {}, { responseHeaders: { 'set-cookie': 'csrf=abc' } }),
      exchange(
        'POST /login',
        { user: 'ann', password: 'hunter22' },
        {},
        { headers: { 'x-csrf': 'abc', cookie: 'csrf=abc' } },
      ),
      exchange('POST /pay', {}, {}, { headers: { 'x-csrf': 'abc', cookie: 'a=1; csrf=abc' } }),
    ],
    `await get('/csrf');
      return post('/login', { user: SHOP_USER, password: SHOP_PASSWORD });
    },
    csrf: { cookie: 'csrf', header: 'x-csrf' },`,
  ],
  [
    'a form among others like it is chosen by its action',
    [
      page([1, 2].map((id) => `<form method="post" action="/add/${id}"><input name="count"></form>`).join('')),
      exchange('POST /add/2', fields('count=3'), 'Added'),
    ],
    "form('/shop', { count: '3' }, { action: '/add/2' })",
  ],
])('%s', async (_, recording, source) => {
  expect(await configOf(...recording)).toContain(source);
});

test('the page of something that the flow deletes is not read', async () => {
  const pageOf = (path: string) => exchange(`GET ${path}`, null, '<p>weekend</p>');
  const recording = [created, pageOf('/carts/1'), exchange('DELETE /carts/1', null, {}), pageOf('/carts')];
  expect((await configOf(...recording)).match(/\.read\('\w+/g)).toEqual([".read('carts"]);
});

const secret = 'hunter-22';

test.each<[string, Exchange]>([
  ['a field', exchange('POST /users', { account: { password: { first: secret } } }, {})],
  ['a repeated value', exchange('POST /users', { note: `it is ${secret}`, password: secret }, {})],
  ['a number', exchange('POST /cards', { cvv: 2222 }, {})],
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
