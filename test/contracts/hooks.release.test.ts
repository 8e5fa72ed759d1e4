/** Hooks that run a command in a container, fail, or time out. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { contentOf } from '../applications/secrets/leaky-service.ts';
import { useProject } from '../docs/guides/project.ts';
import { provideOfficialImages } from '../examples/images.ts';
import { run } from '../testing/program.ts';

const password = 'canary-password-1';
const project = useProject(() => provideOfficialImages('shop'));

const configWith = (trim: string) => `import { defineService, log } from 'pitchpole';
  const service = defineService({
    name: 'journal',
    nodes: ['db'],
    container: () => ({ image: 'redis:7', ports: [6379], environment: { ADMIN_PASSWORD: '${password}' } }),
    implements: log({
      survives: 'nothing',
      client: {
        append: async ({ redis, input }) => Number((await redis('XADD', 'log', '1-*', 'value', input)).slice(2)),
        poll: async ({ redis, input }) =>
          (await redis('XRANGE', 'log', '1-' + input, '+')).map(([id, [, value]]) => ({ offset: Number(id.slice(2)), value })),
      },
      hooks: { trim: ({ exec, input }) => ${trim} },
      hookTimeout: '3s',
    }),
  });
  export default { builtIn: false, world: 'docker', targets: [service] };`;

test.each([
  ["exec('db', ['redis-cli', 'XTRIM', 'log', 'MINID', '1-' + input])", 0, /a poll for a removed record/i],
  ["exec('db', ['sh', '-c', 'echo denied $ADMIN_PASSWORD >&2; exit 3'])", 2, /`sh` failed in db \(exit code 3: denied/],
  [`Promise.reject(new Error('denied ${password}'))`, 2, /the hook `trim` failed \(Error: denied/],
  ["exec('db', ['sleep', 600])", 2, /(within|after) 3 s/],
  ["exec('database', ['true'])", 64, /no container "database".*Choose one of db/s],
  ["exec('db', 'redis-cli ping')", 64, /a list of strings/],
])('%s exits with %i', { timeout: 300_000 }, async (trim, expected, text) => {
  writeFileSync(join(project(), 'pitchpole.config.mjs'), configWith(trim));
  const { code, out, err } = await run(['run', 'journal/retention', '--results', 'r'], project());
  expect([code, out + err]).toEqual([expected, expect.stringMatching(text)]);
  const files = readdirSync(join(project(), 'r')).map((name) => contentOf(join(project(), 'r', name)));
  expect([out, err, ...files].join()).not.toContain(password);
});
