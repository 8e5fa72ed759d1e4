import { expect, test } from 'vitest';
import { splitWords } from '../util/shell.ts';
import { shownCommand } from './command.ts';

const shown = (text: string): string =>
  shownCommand(splitWords(text, ''), { API_TOKEN: 'open-sesame' }, (word) => word === 'oauth2.py');

test.each(['npm run test:e2e -- --workers 4', 'python3 oauth2.py http://localhost:8080', "sh -c 'a && b'"])(
  '`%s` stays as it is',
  (text) => expect(shown(text)).toBe(text),
);

test.each([
  't --password marmot',
  't --api-key=marmot',
  'env DB_PASS=marmot t',
  'curl -u ann:marmot',
  "sh -c 'curl -u ann:marmot'",
  "curl -H 'Authorization: Bearer marmot'",
  't postgres://ann:marmot@db',
  't marmot42',
])('`%s` loses its secret', (text) => {
  expect(shown(text)).not.toContain('marmot');
  expect(shown(text)).toMatch(/"\$\{SUITE_WORD_\d:\?\}"/);
});

test('a secret from the environment is taken from there again', () => {
  expect(shown('t open-sesame')).toBe(`t "\${API_TOKEN:?}"`);
});
