/** A session whose token has ended. */
import { expect, test } from 'vitest';
import { type ContractCall, defineService, log } from '#api/index';
import { runOnce } from '#harness/run/run';
import { configOf } from './driver.ts';

type Call<Input> = ContractCall<Input, string>;

/** Returns the number of tokens that the client has used. */
async function countTokens(refusal: number): Promise<number> {
  const used = new Set<string>();
  const headersOf = (authorization: string): Record<string, string> => {
    used.add(authorization);
    return { authorization };
  };
  const target = defineService({
    name: 'service',
    nodes: 1,
    container: () => ({
      image: 'node:lts-slim',
      command: ['node', '/app/tokens.mjs'],
      mounts: [{ from: new URL('.', import.meta.url), to: '/app' }],
      environment: { REFUSAL: String(refusal) },
      ports: [80],
    }),
    implements: log({
      survives: 'nothing',
      client: {
        open: ({ post }: ContractCall) => post('/login'),
        append: ({ input, post, session }: Call<string>) =>
          post(`/append/${encodeURIComponent(input)}`, null, headersOf(session)),
        poll: ({ input, get, session }: Call<number>) => get(`/poll/${input}`, headersOf(session)),
      },
    }),
  });
  // There is no fault, because a broken connection would close the sessions too.
  await runOnce(configOf(target, 'sim', [{ do: 'return' }]));
  return used.size;
}

test.each([401, 403])('a session is replaced after HTTP %i', async (refusal) => {
  expect(await countTokens(refusal)).toBe(2);
});

test.each([409, 429])('a session is kept after HTTP %i', async (refusal) => {
  expect(await countTokens(refusal)).toBe(1);
});
