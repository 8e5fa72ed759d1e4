import { expect, test } from 'vitest';
import { failureOutputOf } from './last-output.ts';

test.each([
  ['permission denied\r\n\nHINT: try again\n', 'permission denied | HINT: try again'],
  ['denied\n1\n2\n3\n4\n5\n6\n7', 'denied | 1 | … | 5 | 6 | 7'],
  ['1\n2\n3\nError: denied\n4\n5\n6\n7', '1 | 2 | … | Error: denied | … | 5 | 6 | 7'],
])('a failed command that printed %j', (output, shown) => expect(failureOutputOf(output)).toBe(shown));
