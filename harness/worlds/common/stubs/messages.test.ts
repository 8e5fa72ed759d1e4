import type { IncomingMessage } from 'node:http';
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { contentOf } from './messages.ts';

const message = (headers: object, url = '/') => ({ url, headers }) as IncomingMessage;
const text = '{"order":1}';

test.each([
  ['GZIP', gzipSync(text)],
  ['deflate', deflateSync(text)],
  ['deflate', deflateRawSync(text)],
  ['gzip, br', brotliCompressSync(gzipSync(text))],
  ['identity', Buffer.from(text)],
])('a route can read a body with the encoding %s', (coding, bytes) => {
  expect(contentOf(message({ 'content-encoding': coding }), bytes)).toMatchObject({ text, body: { order: 1 } });
});

test('a repeated field keeps all its values', () => {
  const fields = 'to=ann&from=me&to=ben';
  const form = message({ 'content-type': 'application/x-www-form-urlencoded' }, `/?${fields}`);
  expect(contentOf(form, Buffer.from(fields))).toMatchObject({
    body: { to: ['ann', 'ben'], from: 'me' },
    query: { to: 'ann,ben', from: 'me' },
  });
});
