/** What the exits of real containers and the errors of a real driver mean. */
import { beforeAll, expect, it } from 'vitest';
import { provideImages } from '../examples/images.ts';
import { runOn } from './project.fixture.ts';

beforeAll(() => provideImages(['node:lts-slim']));

it('an assertion is read although its process exits at once, and a panic although it has color', async () => {
  const script = `if [ -e /tmp/started -a ! -e /tmp/crashed ]; then
      echo '{"antithesis_assert":{"message":"no gap","assert_type":"always","must_hit":true,"hit":true,"condition":false}}' >>$ANTITHESIS_SDK_LOCAL_OUTPUT
      : >/tmp/crashed; printf '\\033[31mpanic: in red\\033[0m\\n'; exit 2
    fi; : >/tmp/started; exec node /app/store.mjs`;
  const container = { command: ['sh', '-c', script], tty: true };
  const { code, text } = await runOn({ container }, 'db/kill -w docker --seeds 1');
  expect(code, text).toBe(1);
  expect(text).toContain('n1 broke “no gap”');
  expect(text).toContain('s: panic: in red.');
});

it('a node that had to be killed after its grace period is counted and named', async () => {
  const project = { flaws: [{ on: 'start', does: 'never stops' }], container: { stopTimeout: '1s' } };
  const { code, text } = await runOn(project, 'db/stop -w docker --seeds 1');
  expect(code, text).toBe(0);
  expect(text).toMatch(/n1 did not stop within its grace period.*1 killed-after-grace/s);
});

it("a driver's uncaught error leaves the run without a verdict", async () => {
  const { code, text } = await runOn({ isCareless: true }, 'db/kill -w docker --seeds 1');
  expect(code, text).toBe(2);
  expect(text).toContain('the client of `db` threw an error that nothing caught');
});
