import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { createResponseParser } from './http-parser.ts';

const parse = (text: string, hasEnded = false) => createResponseParser()(Buffer.from(text), hasEnded);

test.each([
  ['a length', 'HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n€ 1', 200, '€ 1'],
  [
    'chunks',
    'HTTP/1.1 201\r\nTransfer-Encoding: chunked\r\n\r\n2;x\r\n\r\n\r\n1\r\nb\r\n0\r\nA: 1\r\n\r\n',
    201,
    '\r\nb',
  ],
  ['no body, after an interim one', 'HTTP/1.1 103 Early\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n', 204, ''],
])('a response with %s is complete only with its last byte', (_, text, status, body) => {
  const bytes = Buffer.from(text);
  for (let end = 0; end < bytes.length; end++)
    expect(createResponseParser()(bytes.subarray(0, end), true)).toBeUndefined();
  expect(parse(text)).toMatchObject({ status, body, isReusable: true });
  const feed = createResponseParser();
  expect([...bytes].map((byte) => feed(Buffer.of(byte), false)).at(-1)).toEqual(parse(text));
});

test('a body without a length ends with the connection', () => {
  const text = 'HTTP/1.1 500 Oops\r\nVary: a\r\nvary: b\r\n\r\nfailed';
  expect(parse(text)).toBeUndefined();
  expect(parse(text, true)).toEqual({
    status: 500,
    headers: new Map([['vary', 'a, b']]),
    body: 'failed',
    isReusable: false,
  });
});

test('the server can forbid reuse', () => {
  expect(parse('HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n')?.isReusable).toBe(false);
});

test.each(['-ERR unknown\r\n\r\n', 'HTTP/1.1 200 OK\r\nContent-Length: x\r\n\r\n'])('%j is refused', (text) => {
  expect(() => parse(text)).toThrow(/^the response/);
});

test.each([
  ['gzip', gzipSync('[1]')],
  ['deflate', deflateSync('[1]')],
  ['deflate', deflateRawSync('[1]')],
  ['GZIP, br', brotliCompressSync(gzipSync('[1]'))],
  ['identity', Buffer.from('[1]')],
])('a body with the encoding %s is decoded', (coding, body) => {
  const head = Buffer.from(`HTTP/1.1 200 OK\r\nContent-Encoding: ${coding}\r\n\r\n`);
  expect(createResponseParser()(Buffer.concat([head, body]), true)?.body).toBe('[1]');
});

test('60 MB can arrive in 60,000 segments', { tags: 'release' }, () => {
  const feed = createResponseParser();
  feed(Buffer.from('HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n'), false);
  const chunk = Buffer.from(`3e8\r\n${'x'.repeat(1000)}\r\n`);
  for (let count = 0; count < 60_000; count++) feed(chunk, false);
  expect(feed(Buffer.from('0\r\n\r\n'), false)?.body.length).toBe(60e6);
});

test('headers that never end are refused', () => {
  expect(() => parse('x'.repeat(2e6))).toThrow('1 MiB');
});

test('a body without an end is refused at the limit', () => {
  const feed = createResponseParser();
  const megabyte = Buffer.alloc(2 ** 20);
  feed(Buffer.from('HTTP/1.1 200 OK\r\n\r\n'), false);
  for (let count = 0; count < 64; count++) feed(megabyte, false);
  expect(() => feed(megabyte, false)).toThrow('more than 64 MiB');
});
