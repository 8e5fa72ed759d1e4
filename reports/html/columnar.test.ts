import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { findingPage } from '../finding-page.ts';
import { fixtureFinding, fixtureSuite } from '../fixtures.ts';
import { historyCap } from '../run-page.ts';
import { pack, unpack } from './columnar.ts';

const pageOf = (operations: number, hostile = false) => {
  const finding = fixtureFinding({ operations, hostile });
  return findingPage(finding, fixtureSuite([finding]));
};

it('round-trips a page', () => {
  for (const page of [pageOf(400), pageOf(400, true), pageOf(historyCap + 1)]) {
    expect(unpack(pack(page))).toEqual(JSON.parse(JSON.stringify(page)));
  }
});

it('ten thousand operations of two runs take less than 400 KB', () => {
  expect(gzipSync(pack(pageOf(10_000)), { level: 9 }).toString('base64').length).toBeLessThan(400_000);
});
