import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readHar } from './har.ts';

const entry = (url: string) => ({ request: { method: 'POST', url }, response: { status: 200 } });
const harOf = (...entries: unknown[]): string => JSON.stringify({ log: { entries } });
const har = harOf(...['https://stats.example/a', 'https://stats.example/b', 'http://localhost/c'].map(entry));

function read(content: string | Buffer) {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-har-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'a.har'), content);
  return readHar(folder, 'a.har');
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
  ['is a zip archive', 'PK\x03\x04'],
  ['has no valid `log.entries`', '{"log":{}}'],
  ['has no requests', harOf(entry('data:,'))],
])('a file that %s is refused', (problem, content) => {
  expect(() => read(content)).toThrow(`The HAR file \`a.har\` ${problem}.`);
});
