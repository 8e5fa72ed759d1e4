import { expect, test } from 'vitest';
import { execFlags } from './grammar.ts';
import { leadingFlags, valuesOf, wordsOf } from './words.ts';

test.each(['-u root', '-uroot', '-u=root', '-itu root', '--user root', '--user=root', '-i=true -e -u -u root'])(
  'the container is found after `%s`',
  (written) => {
    const { flags, operands } = leadingFlags(`${written} db psql -u other`.split(' '), execFlags);
    expect(operands.join(' ')).toBe('db psql -u other');
    expect([wordsOf(flags).join(' '), valuesOf(flags, ['-u', '--user'])]).toEqual([
      written.replace('-itu', '-i -t -u'),
      ['root'],
    ]);
  },
);
