import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { expect, onTestFinished, test } from 'vitest';
import { hostileStrings } from '../../reports/fixtures.ts';
import { Code, joined, sourceOf } from './code.ts';
import { recordedConfig } from './config.ts';
import type { Exchange } from './exchange.ts';
import { flowOf } from './flow.ts';
import { readHar } from './har.ts';
import { selectRequests } from './requests.ts';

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

async function configOf(...recording: Exchange[]): Promise<string> {
  const recorded = flowOf('shop', (await selectRequests(recording)).requests);
  const text = recordedConfig('shop', { imports: [], lines: [], clientNode: '', path: '' }, recorded);
  return text.replace(/^import.*\n\n|\nexport default.*\n$/g, '');
}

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

    const withHeaders = async <Body>(response: Response) => ({
      ...((await response.json().catch(() => ({}))) as Body),
      etag: response.headers.get('etag') ?? '',
      location: response.headers.get('location') ?? '',
    });

    // Each run of the flow has a fresh name, \`key\`. A read shows what a client can see.
    const main = flow()
      .step('createProduct', ({ key, post }) => post<{ id: number }>('/api/products', { sku: key, price: 1 }))
      .step('createCart', ({ key, send }) =>
        send(
          '/api/carts',
          {
            method: 'POST',
            headers: { 'content-type': 'application/json' },
            body: JSON.stringify({ name: \`\${key}-2\` }),
          },
        ).then(withHeaders<{ id: number }>),
      )
      .step('updateCart', ({ outputs, patch }) =>
        patch(
          \`/api/carts/\${outputs.createCart.id}\`,
          { productId: outputs.createProduct.id, quantity: 1 },
          { 'if-match': outputs.createCart.etag },
        ),
      )
      .step('pay', ({ key, outputs, post }) =>
        post(\`/api/carts/\${outputs.createCart.id}/pay\`, {}, { 'idempotency-key': \`\${key}-3\` }), { idempotent: true },
      )
      .read('cart', ({ outputs, get }) => get(\`/api/carts/\${outputs.createCart.id}\`));

    const service = defineService({
      name: 'shop',
      users: {
        login: ({ post }) =>
          post<{ token: string }>('/api/login', { email: SHOP_EMAIL, password: SHOP_PASSWORD }).then((answer) => ({ bearer: answer.token })),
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

    /** Where the link with this text leads. */
    const link = (page: string, text: string): string =>
      /href="([^"]*)"/.exec(page.split('<a ').find((rest) => rest.split('</a>')[0]?.includes(text)) ?? '')?.[1] ?? '';

    // Each run of the flow has a fresh name, \`key\`. A read shows what a client can see.
    const main = flow()
      .step('addGroup', ({ key, form }) => form('/groups/add/', { name: key }))
      .read('groups', ({ get }) => get<string>('/groups/'))
      .read('group', ({ key, outputs, get }) => get(\`/groups/\${link(outputs.groups, key).split('/')[2]}/\`))
      .step('updateGroup', ({ key, outputs, form }) =>
        form(\`/groups/\${link(outputs.groups, key).split('/')[2]}/\`, { size: '6' }),
      );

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
    "/** GraphQL reports a refusal with the status 200. */
    function withoutErrors<Answer>(answer: Answer, reject: (reason: string) => never): Answer {
      const [error] = Object(answer).errors ?? [];
      return error === undefined ? answer : reject(String(error.message));
    }

    // Each run of the flow has a fresh name, \`key\`. A read shows what a client can see.
    const main = flow()
      .step('createNote', ({ key, reject, post }) =>
        post<{ data: { createNote: { id: string } } }>(
          '/graphql',
          {
            query: 'mutation ($title: String!) { createNote(title: $title) { id } }',
            variables: { title: key },
          },
        ).then((answer) => withoutErrors(answer, reject)),
      )
      .read('note', ({ outputs, reject, post }) =>
        post('/graphql', { query: \`{ note(id: "\${outputs.createNote.data.createNote.id}") { title } }\` }).then((answer) => withoutErrors(answer, reject)),
      );

    const service = defineService({
      name: 'shop',
      actions: { main },
    });
    "
  `);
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

const entry = (url: string) => ({ request: { method: 'POST', url }, response: { status: 200 } });
const har = JSON.stringify({
  log: { entries: ['https://stats.example/a', 'https://stats.example/b', 'http://localhost/c'].map(entry) },
});

function fileWith(content: string | Buffer): string {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-har-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'a.har'), content);
  return join(folder, 'a.har');
}

test.each([har, `\ufeff${har}`, Buffer.from(`\ufeff${har}`, 'utf16le')])(
  'a HAR file gives the requests of one host: %#',
  (content) => {
    expect(readHar(fileWith(content))).toMatchObject({ exchanges: [{ path: '/c' }], others: ['stats.example'] });
  },
);

test.each([
  ['', 'is empty'],
  [har.slice(0, 80), 'is truncated'],
  ['{"log":{}}', 'has no valid `log.entries`'],
])('a HAR file with %j is refused', (content, sentence) => {
  expect(() => readHar(fileWith(content))).toThrow(sentence);
});
