import { describe, expect, test } from 'vitest';
import { type ActionContext, exactlyOnce, flow, type Service, sometimes, type Users } from '#api/index';
import { programOf, simulate } from './simulate.ts';

const pw = 'open-sesame-1';
const byForm: Users = { count: 3, login: ({ index, form }) => form('/enter', { name: `user${index}`, pw }) };
const byToken: Users = {
  count: 3,
  async login({ index, post }) {
    const { token } = await post<{ token: string }>('/token', new URLSearchParams({ name: `user${index}`, pw }));
    return { bearer: token, number: 10 + index };
  },
};
const ordered = exactlyOnce('ordered', { action: 'order', read: ({ get }) => get<string[]>('/orders'), within: '1s' });
const order = ({ key, post }: ActionContext) => post(`/orders/${key}`);

async function run(users: Users, lifetime: number, others: Partial<Service> = {}) {
  const programs = { web: programOf('site', String(lifetime)) };
  const result = await simulate({ programs, users, actions: { order }, invariants: [ordered], ...others });
  const requests = result.history.operations.filter(({ key }) => key !== undefined);
  return { ...result, completions: requests.map(({ completion }) => completion) };
}

/** The completion of the first request. */
async function once(users: Users, action: (context: ActionContext) => Promise<unknown>) {
  const invariants = [sometimes('ran', { check: () => true })];
  const { completions, hash } = await run(users, 999, {
    actions: { action },
    invariants,
    http: { timeoutMs: 200 },
    scenario: { rate: 9, duration: 300e6 },
  });
  return { output: null, ...completions[0], hash };
}

test('users take turns, each with its own cookies and CSRF token, and no run sees those of another', async () => {
  const [first, second] = [await run(byForm, 999), await run(byForm, 999)];
  expect([first.valid, first.hash]).toEqual(['valid', second.hash]);
  expect(first.completions).toMatchObject(first.completions.map((_, n) => ({ output: { user: `user${n % 3}` } })));
});

test('a request that gets 401 is sent again after a new login', async () => {
  const { valid, completions } = await run(byToken, 2);
  expect([valid, new Set(completions.map(({ type }) => type))]).toEqual(['valid', new Set(['ok'])]);
});

test('after a redirect to the login page, a read is sent again, but a write is not', async () => {
  const look = ({ get }: ActionContext) => get('/me');
  const last = ({ key, post }: ActionContext) => post(`/last/${key}`);
  const { verdicts, history } = await run(byForm, 3, { actions: { order: last, look } });
  const answers = (action: string) =>
    new Set(history.operations.flatMap((one) => (one.action === action ? one.completion.type : [])));
  expect([answers('look'), answers('order'), verdicts[0]?.anomalies]).toEqual([new Set(['ok']), new Set(['info']), []]);
});

test('an anonymous user keeps its cookies through a flow, and may handle a redirect itself', async () => {
  const body = new URLSearchParams({ name: 'anonymous', pw, csrf: 'a&b' });
  const visit = flow()
    .read('page', ({ get }) => get('/enter'))
    .step('enter', async ({ send }) => (await send('/enter', { method: 'POST', body, redirect: 'manual' })).status)
    .step('order', order);
  const invariants = [exactlyOnce('ordered', { action: 'visit.order', read: ({ get }) => get<string[]>('/orders') })];
  expect((await simulate({ programs: { web: programOf('site') }, actions: { visit }, invariants })).valid).toBe(
    'valid',
  );
});

test('an action gets the results of `setup` and of its login, and can act as another user', async () => {
  const { completions } = await run(byToken, 999, {
    setup: ({ post }) => post('/setup'),
    actions: { order: async ({ data, user, as }) => [data.product, user, await as(2).get('/me')] },
  });
  expect(completions[1]?.output).toEqual([7, { index: 1, data: { number: 11 } }, { user: 'user2' }]);
});

test('a form is chosen by its action, and its page says whether it was redirected', async () => {
  const { output } = await once(byForm, async ({ form }) => [
    (await form('/upload', { note: 'mine' }, { action: '/upload' })).redirected(),
    (await form('/enter', { name: 'user0', pw })).redirected(),
    await form('/upload', { note: 'mine' }, { action: '/other' }).catch(String),
  ]);
  expect(output).toEqual([false, true, expect.stringContaining('/upload has no form for /other')]);
});

test('a form is sent with its defaults, its first button and a file', async () => {
  const upload = async ({ form }: ActionContext) =>
    (await form('/upload', { photo: new File(['pixels'], 'cat.png'), note: 'mine' })).text();
  const [first, second] = [await once(byForm, upload), await once(byForm, upload)];
  const parts = [...String(first.output).matchAll(/; name="(\w+)".*?\r\n\r\n(.*?)\r\n/gs)];
  expect(parts.map(([, name, value]) => `${name}=${value}`)).toEqual([
    'size=M',
    'do=save',
    'photo=pixels',
    'note=mine',
  ]);
  expect(second).toEqual(first);
});

test.each([
  ['/me', { type: 'ok', output: { user: 'user0' } }],
  ['http://web:8080/me', { type: 'ok', output: { user: 'user0' } }],
  ['http://localhost:9/me', { type: 'ok', output: { user: 'user0' } }],
  ['http://elsewhere.example/me', { type: 'info', error: 'HTTP 303 to http://elsewhere.example/me' }],
])('a redirect to %s stays inside the run', async (location, expected) => {
  expect(await once(byForm, ({ post }) => post(`/to/${location}`))).toMatchObject(expected);
});

test.each([byForm, byToken])('%#: passwords, cookies and tokens are masked', async (users) => {
  const echo = async ({ get }: ActionContext) => [pw, await get('/me'), await get('/last/1').catch(String)];
  const text = JSON.stringify(await once(users, echo));
  expect(text).toContain('user0');
  expect(text).not.toMatch(/open-sesame|session-\d|0123456/);
});

describe('a failed login gets one sentence', () => {
  test.each<[string, Users['login']]>([
    ['/enter showed its form again', ({ form }) => form('/enter', { name: 'ann', pw: 'wrong' })],
    ['HTTP 401 wrong password', ({ post }) => post('/token')],
    ['it got no cookie, and returned neither `bearer` nor `headers`', ({ post }) => post('/setup')],
    ['Error: /enter has no form with any of the fields email', ({ form }) => form('/enter', { email: 'a' })],
  ])('%s', (reason, login) => expect(run({ login }, 9)).rejects.toThrow(`The login of user 0 failed: ${reason}`));

  test('during the load, the request certainly had no effect', async () => {
    let logins = 0;
    const { completions } = await run(
      { login: (context) => (logins++ ? context.post('/token') : byToken.login(context)) },
      1,
    );
    expect(completions[1]).toMatchObject({
      type: 'fail',
      error: 'the login of user 0 failed: HTTP 401 wrong password',
    });
  });
});

describe('with a public address', () => {
  const [host, publicUrl] = ['shop.example:81', 'http://shop.example:81'];
  async function outputOf(action: (context: ActionContext) => Promise<unknown>) {
    const programs = { web: programOf('site'), other: programOf('site') };
    const invariants = [sometimes('ran', { check: () => true })];
    const service = { programs, clientNodes: ['web'], http: { publicUrl }, actions: { action }, invariants };
    return (await run(byForm, 999, { ...service, scenario: { rate: 9, duration: 300e6 } })).completions[0]?.output;
  }

  test('requests, links and redirects to the application carry it, and those to another service do not', async () => {
    const output = await outputOf(async ({ get, post, at }) => [
      await get(`/to/${publicUrl}/address`),
      await post(`${publicUrl}/address`, new FormData()),
      await post('/address', {}, { origin: 'null' }),
      await at('other').post('/address'),
    ]);
    expect(output).toEqual([
      [host, null],
      [host, publicUrl],
      [host, 'null'],
      [expect.stringMatching(/:8080$/), null],
    ]);
  });

  test.each([
    ['http://other:8080/address', 'is outside the run'],
    ['@other:8080/address', 'does not start with a slash'],
  ])('the path %s is refused', async (path, problem) => {
    await expect(outputOf(({ get }) => get(path))).rejects.toThrow(problem);
  });
});

test('a named session has its own cookies through one flow, without the login of the user', async () => {
  const visit = flow()
    .read('before', ({ session }) => session('guest').cookie('sid'))
    .step('enter', ({ key, session }) => session('guest').form('/enter', { name: key, pw }))
    .read('after', async ({ key, session, cookie }) => [
      (await session('guest').get<{ user: string }>('/me')).user === key,
      (await session('guest').cookie('XSRF-TOKEN')) === 'csrf=0123456',
      await session('other').cookie('sid'),
      await cookie('sid'),
    ]);
  const { history } = await run(byToken, 999, { actions: { visit, order } });
  const outputs = (action: string) =>
    new Set(history.operations.flatMap((one) => (one.action === action ? String(one.completion.output) : [])));
  expect([outputs('visit.before'), outputs('visit.after')]).toEqual([new Set(['']), new Set(['true,true,,'])]);
});

test.each([
  ['waits for a value', [undefined, { text: '' }, { text: 'hi' }], { type: 'ok', output: { text: 'hi' } }],
  ['returns the last result', [{ text: '' }], { type: 'ok', output: { text: '' } }],
  ['is refused if it still throws', [undefined], { type: 'fail', kind: 'precondition' }],
])('`poll` %s', async (_, mails, expected) => {
  const completion = await once(byToken, ({ poll }) => {
    let reads = 0;
    return poll(async () => ({ text: (mails[Math.min(reads++, mails.length - 1)] as { text: string }).text }));
  });
  expect(completion).toMatchObject(expected);
});
