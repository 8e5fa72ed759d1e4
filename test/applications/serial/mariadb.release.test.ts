/** Each kind of race, with its bug and without, on containers with MariaDB. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, test, vi } from 'vitest';
import { defineService } from '#api/index';
import { provideOfficialImages } from '../../examples/images.ts';
import { root } from '../../testing/program.ts';
import { officeOf, program, ticketDesignsOf } from '../oracle/tickets.ts';
import { expectRightFindings } from './expect-findings.ts';
import { tryPoints } from './try-points.ts';

beforeAll(async () => {
  for (const example of ['shop', 'payouts'] as const) await provideOfficialImages(example);
}, 1_200_000);

// A case mostly waits for its containers.
vi.setConfig({ maxConcurrency: 3 });

/** These differ from another kind only in ways that do not depend on the store. */
const onlySimulated = ['claim', 'swapped-fields', 'shared-cache', 'default-row', 'guest-cart', 'quota'];
const designs = ticketDesignsOf(2).filter(({ kind }) => !onlySimulated.includes(kind));
const environment = { MARIADB_ROOT_PASSWORD: 'example-password', MARIADB_DATABASE: 'app' };

test.concurrent.each(designs)('$kind fails only if it is buggy: $isBuggy', { timeout: 600_000 }, async (design) => {
  const helpers = {
    db: { image: 'mariadb:10.11', ports: [3306], environment },
    ...(design.kind.endsWith('cache') && { cache: { image: 'redis:7', ports: [6379] } }),
  };
  const target = defineService({
    ...officeOf(design),
    helpers: () => helpers,
    container: () => ({
      image: 'node:lts-slim',
      command: ['node', '/app/tickets.cjs', JSON.stringify({ ...design, store: 'mariadb' })],
      mounts: [
        { from: fileURLToPath(program), to: '/app/tickets.cjs' },
        { from: join(root, 'node_modules'), to: '/node_modules' },
      ],
      ports: [8080],
      after: Object.keys(helpers),
    }),
  });
  expectRightFindings(design, await tryPoints(target, 'races', 'docker'));
});
