import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { commandTypes, haltReasons, noticeTypes } from './protocol.ts';

const header = readFileSync(new URL('../kernel/core/protocol.h', import.meta.url), 'utf8').replace(/\/\/.*/g, '');

test.each([
  ['NOTICE', noticeTypes],
  ['COMMAND', commandTypes],
  ['HALT', haltReasons],
])('the kernel has the same list of each %s', (prefix, names) => {
  expect(header.match(new RegExp(`${prefix}_\\w+`, 'g'))).toEqual(
    names.map((name) => `${prefix}_${name.toUpperCase().replaceAll('-', '_')}`),
  );
});
