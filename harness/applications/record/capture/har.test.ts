import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readHar } from './har.ts';

const entry = (url: string) => ({ request: { method: 'POST', url }, response: { status: 200 } });
const harOf = (...entries: unknown[]): string => JSON.stringify({ log: { entries } });
const har = harOf(...['https://stats.example/a', 'https://stats.example/b', 'http://localhost/c'].map(entry));

const application = { service: 'app', port: 80 };
const inbox = { service: 'mail', port: 8025 };
const fixed = [
  { ...application, hostPort: 8080 },
  { ...inbox, hostPort: 8026 },
];
const pairs = (object: object) => Object.entries(object).map(([name, value]) => ({ name, value }));
const post = (url: string, request: object = {}, answer: object = {}) => ({
  request: { method: 'POST', url, ...request },
  response: { status: 200, content: { text: JSON.stringify(answer) } },
});

function read(content: string | Buffer, published = fixed) {
  const outer = mkdtempSync(join(tmpdir(), 'pitchpole-har-'));
  onTestFinished(() => rmSync(outer, { recursive: true }));
  const folder = join(outer, 'har');
  mkdirSync(folder);
  writeFileSync(join(folder, 'inside'), 'inside');
  writeFileSync(join(outer, 'har-outside'), 'outside');
  symlinkSync(join(outer, 'har-outside'), join(folder, 'link'));
  writeFileSync(join(folder, 'a.har'), content);
  return readHar(folder, 'a.har', { published, application });
}

test.each([
  ['UTF-8', har],
  ['UTF-8 with a byte order mark', `\ufeff${har}`],
  ['UTF-16', Buffer.from(`\ufeff${har}`, 'utf16le')],
])('a file in %s gives the requests of the host on this machine', (_, content) => {
  expect(read(content)).toMatchObject({
    exchanges: [{ path: '/c' }],
    warnings: ['Left out the requests to stats.example.'],
  });
});

test('fields without a text become a form, Base64 is decoded, and a cached response counts as sent', () => {
  const request = {
    method: 'post',
    url: 'http://app.example/a?b',
    postData: { params: [{ name: 'c', value: 'd e' }] },
  };
  const response = { status: 304, content: { text: btoa('{}'), encoding: 'base64' } };
  expect(read(harOf({ request, response })).exchanges).toMatchObject([
    { method: 'POST', path: '/a?b', body: 'c=d+e', status: 200, response: '{}' },
  ]);
});

test('an upload without its body gets a warning', () => {
  const request = { method: 'POST', url: 'http://app.example/a', headers: [{ name: 'Content-Length', value: '9' }] };
  expect(read(harOf({ request, response: { status: 201 } })).warnings).toEqual([
    expect.stringContaining('lacks the body of POST /a'),
  ]);
});

test.each([
  ['is empty', ' \n'],
  ['is truncated or damaged', har.slice(0, 80)],
  ['is not JSON', '<html>'],
  ['is a damaged zip archive', 'PK\x03\x04'],
  ['has no valid `log.entries`', '{"log":{}}'],
  ['has no requests', harOf(entry('data:,'))],
])('a file that %s is refused', (problem, content) => {
  expect(() => read(content)).toThrow(`The HAR file \`a.har\` ${problem}.`);
});

test('entries are sorted by time, and those without a meaning for a flow may be incomplete', () => {
  const at = (second: number, path: string) => ({
    ...post(`http://a/${path}`),
    startedDateTime: `2026-01-05T00:00:0${second}Z`,
  });
  const pending = { request: { method: 'GET', url: 'http://a/poll', postData: null }, response: {} };
  const { exchanges } = read(
    harOf(at(2, 'c'), at(1, 'b'), at(1, 'a'), pending, post('http://a/', { method: 'OPTIONS' })),
  );
  expect(exchanges.map(({ path }) => path)).toEqual(['/a', '/b', '/c']);
});

test('pseudo-headers go, and cookies are joined or rebuilt', () => {
  const headers = [...pairs({ ':path': '/', Cookie: 'a=1' }), ...pairs({ cookie: 'b=2' })];
  const { exchanges } = read(
    harOf(post('http://a/', { headers }), post('http://a/', { cookies: pairs({ a: 1, b: 2 }) })),
  );
  expect(exchanges.map((one) => one.headers)).toEqual([{ cookie: 'a=1; b=2' }, { cookie: 'a=1; b=2' }]);
});

test.each([
  [5, '', 'q=a+b'],
  [7, 'a b', 'q=a%2Bb'],
  [-1, 'a b', 'q=a+b'],
  [-1, 'a+b', 'q=a%2Bb'],
])('the field `a+b` in %i bytes, answered with `%s`, was sent as %s', (bodySize, shown, body) => {
  const request = { bodySize, postData: { params: pairs({ q: 'a+b' }) } };
  expect(read(harOf(post('http://a/', request, { shown }))).exchanges).toMatchObject([{ body }]);
});

test("an attached body is read only from the file's folder", () => {
  const entries = ['inside', '../har-outside', 'link', 'missing'].map((_file) =>
    post('http://a/', { postData: { _file } }),
  );
  expect(read(harOf(...entries)).exchanges.map(({ body }) => body)).toEqual(['inside', '', '', '']);
});

test('a zip archive gives its HAR file with the attached bodies', () => {
  const zip = [
    'UEsDBBQAAAAIAONOnl3dph3RVQAAAF0AAAAHAAAAaGFyLmhhchWKMQ6AIBAE/7K1CT21D7DQyhiD8RQSFISjIvd3oZvMTIUPN3QFvZwcZei1It',
    'FXKHPXD7ENJzSmZcaAknxjyxy1UkY1E0Pm0bDp8345T60fEJFN5AdQSwMEFAAAAAAA406eXbLXho4DAAAAAwAAAAEAAABidGVhUEsBAhQDFAAA',
    'AAgA406eXd2mHdFVAAAAXQAAAAcAAAAAAAAAAAAAAIABAAAAAGhhci5oYXJQSwECFAMUAAAAAADjTp5dsteGjgMAAAADAAAAAQAAAAAAAAAAAA',
    'AAgAF6AAAAYlBLBQYAAAAAAgACAGQAAACcAAAAAAA=',
  ];
  expect(read(Buffer.from(zip.join(''), 'base64')).exchanges).toMatchObject([{ method: 'PUT', body: 'tea' }]);
});

test('the host whose answers are used is the application, and its origin becomes the published one', () => {
  const origin = 'https://staging.example';
  const request = { headers: pairs({ origin }), postData: { text: `to=${encodeURIComponent(origin)}` } };
  const stats = post('https://stats.example/collect');
  const file = harOf(
    post(`${origin}/lists`, {}, { id: 7 }),
    stats,
    stats,
    stats,
    post(`${origin}/lists/7`, request, [`${origin}.org`]),
  );
  const publicUrl = 'http://localhost:8080';
  expect(read(file)).toMatchObject({
    publicUrl,
    exchanges: [
      {},
      { headers: { origin: publicUrl }, body: `to=${encodeURIComponent(publicUrl)}`, response: `["${origin}.org"]` },
    ],
  });
  expect(read(file, []).exchanges[1]?.headers).toEqual({});
});

test('loopback names are one host, and another published port is another service', () => {
  const { exchanges } = read(
    harOf(...['http://localhost:3000/', 'http://[::1]:8026/', 'http://127.0.0.1:3000/'].map(entry)),
  );
  expect(exchanges.map(({ to }) => to)).toEqual([undefined, inbox, undefined]);
});

test("a sanitized file gets the login's token back, not that of an invitation", () => {
  const entries = ['login', 'invite', 'lists'].map((name) => post(`http://a/${name}`, {}, { token: `${name}-1234` }));
  const sent = read(harOf(...entries)).exchanges.map(({ headers }) => headers.authorization);
  expect(sent).toEqual([undefined, 'Bearer login-1234', 'Bearer login-1234']);
});

test('a word of 8 MB is read', () => {
  const word = 'a1'.repeat(4e6);
  expect(read(harOf(post('http://localhost/a', {}, { word }))).exchanges).toHaveLength(1);
});
