import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { learnVariables } from '../util/secrets.ts';
import { createSecrets } from './secrets.ts';

const secrets = createSecrets();
const redact = secrets.mask;
learnVariables(
  secrets,
  Object.fromEntries([
    ['POSTGRES_PASSWORD', 'hunter2'],
    ['DATABASE_URL', 'postgres://app:s%40fe-one@db:5432/app'],
    ['SIGNING', 'AKIAABCDEFGHIJKLMNOP'],
    ['TLS_PRIVATE_KEY', '-----BEGIN PRIVATE KEY-----\nMIIEvQIBADANBg\n-----END PRIVATE KEY-----'],
    ['ALLOW_EMPTY_PASSWORD', 'yes'],
    ['API_TOKEN', 'abc'],
    ['QUOTED_SECRET', 'a "b" \\ c'],
    ['PWD', '/srv/app'],
    ['NODE_VERSION', '20.20.2'],
    ['EMPTY_SECRET', ''],
    ['DB_PW', 'order'],
    ['PGPASSWORD', 'postgres'],
    ['MAX_TOKENS', '500'],
    ['PEPPER', 'made-up-pepper'],
    ['OTHER', 'by-its-use'],
    ['ALERT_WEBHOOK', 'https://hooks.test/applications/T0-made-up'],
  ]),
  ['OTHER'],
);

it.each([
  ['connecting with hunter2 to db', 'connecting with *** to db'],
  ['dsn=postgres://app:s%40fe-one@db:5432/app', 'dsn=postgres://app:***@db:5432/app'],
  ['the password is s@fe-one', 'the password is ***'],
  ['key AKIAABCDEFGHIJKLMNOP', 'key ***'],
  ['MIIEvQIBADANBg', '***'],
  ['{"secret":"a \\"b\\" \\\\ c"}', '{"secret":"***"}'],
  ['token=abc, not abcdef', 'token=***, not abcdef'],
  ['made-up-pepper, by-its-use, made-up-pe…', '***, ***, ***…'],
  ['POST /services/T0-made-up', 'POST /services/***'],
  ['order, order-18, orders', '***, order-18, orders'],
  ['HTTP 500 from postgres://postgres:postgres@postgres', 'HTTP 500 from postgres://postgres:***@postgres'],
  ['another: redis://:somebody-elses@cache', 'another: redis://:***@cache'],
])('redacts `%s` to `%s`', (line, redacted) => expect(redact(line)).toBe(redacted));

it('leaves other text unchanged', () => {
  const line = 'yes, node 20.20.2 serves /srv/app on http://0.0.0.0:8080/a@b and 10.0.0.1:80';
  expect(redact(line)).toBe(line);
  expect(createSecrets().mask(line)).toBe(line);
});

it.each([
  ["Go's JSON", String.raw`ü7\"a/b\u0026c\u003c9`],
  ["Python's JSON", String.raw`\u00fc7\"a/b&c<9`],
  ["PHP's JSON", String.raw`\u00fc7\"a\/b&c<9`],
  ['JSON inside JSON', String.raw`ü7\\\"a/b&c<9`],
  ['HTML', 'ü7&quot;a/b&amp;c&lt;9'],
])('masks a secret in %s', (_, escaped) => {
  const { learn, mask } = createSecrets();
  learn('ü7"a/b&c<9');
  expect(mask(`saw ${escaped} here`)).toBe('saw *** here');
});

it.each([`it''s"x9`, `it\\'s"x9`, `it\\'s\\"x9`, `it''s\\"x9`])(
  'a secret is masked in a statement as %s',
  (escaped) => {
    const secrets = createSecrets();
    secrets.learn(`it's"x9`);
    expect(secrets.mask(`INSERT INTO notes VALUES ('${escaped}')`)).toBe("INSERT INTO notes VALUES ('***')");
  },
);

it.each(['', 'ann:', 'anna:', 'annie:'])('masks a secret in base64 after "%s"', (before) => {
  const { learn, mask } = createSecrets();
  learn('pä???>>>word7');
  for (const encoding of ['base64', 'base64url'] as const) {
    const shown = mask(Buffer.from(`${before}pä???>>>word7\n`).toString(encoding));
    expect(shown).toMatch(/^\w{0,8}\*{3}[\w=]{0,4}$/);
  }
});

it.each([
  ["Go's PathEscape", 'Tr0ub@4%2Fd%C3%B6r%20x'],
  ['lower case', 'Tr0ub%404%2fd%c3%b6r x'],
  ['a form', 'Tr0ub@4%2Fdör+x'],
  ['every character', '%54%72%30%75%62%40%34%2F%64%C3%B6%72%20%78'],
  ['a URL inside a URL', 'Tr0ub%25404%252Fd%25C3%25B6r%2520x'],
])('masks a secret with the percent-encoding of %s', (_, encoded) => {
  const { learn, mask } = createSecrets();
  learn('Tr0ub@4/dör x');
  expect(mask(`100% of /a%20b/${encoded}/%7E${encoded}%20`)).toBe('100% of /a%20b/***/%7E***%20');
});

it.each(['Tr0…', 'Tr0ub@4…', 'Tr0ub%40…', 'Tr0ub@4%2Fd%C3…'])('masks a secret that was cut off as %s', (start) => {
  const { learn, mask } = createSecrets();
  learn('Tr0ub@4/dör x');
  expect(mask(`wrong login ${start}`)).toMatch(/^wrong login \*{3}(%C3)?…$/);
});

it('masks a secret with a backslash and both kinds of quote, as Node.js prints it', () => {
  const { learn, mask } = createSecrets();
  const password = String.raw`Heron9\Ibis"42'x`;
  learn(password);
  expect(mask(inspect({ a: password }))).toBe('{ a: `***` }');
});
