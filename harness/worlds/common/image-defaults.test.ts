import { expect, test } from 'vitest';
import { commandIn, environmentIn } from './image-defaults.ts';

test.each([
  [{}, 'start.sh serve'],
  [{ command: ['migrate'] }, 'start.sh migrate'],
  [{ command: [] }, 'start.sh serve'],
  [{ entrypoint: ['other'] }, 'other'],
  [{ entrypoint: [] }, 'serve'],
  [{ entrypoint: [''], command: ['migrate'] }, 'migrate'],
])('a container with %j runs `%s`', (container, expected) => {
  expect(commandIn(container, { entrypoint: ['start.sh'], command: ['serve'] }).join(' ')).toBe(expected);
});

test("a container keeps its image's variables, except those that it sets or unsets", () => {
  const container = { environment: { SET: 'own' }, unsetVariables: ['UNSET'] };
  expect(environmentIn(container, { KEPT: '1', SET: '2', UNSET: '3' })).toEqual({ KEPT: '1', SET: 'own' });
});
