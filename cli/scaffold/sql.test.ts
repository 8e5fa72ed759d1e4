import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { Context } from '../../controller/context.ts';
import { create } from '../commands/new.ts';

async function configOf(flags: Parameters<typeof create>[2], services = ''): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-new-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'compose.yaml'), `services: { ${services} }`);
  const silent = { write() {} };
  await create({ folder, stdout: silent, stderr: silent } as unknown as Context, 'db', flags);
  return readFileSync(join(folder, 'pitchpole.config.ts'), 'utf8');
}

test.each([
  [{ image: 'mariadb:11' }, /MARIADB_DATABASE.*3306.*protocol: 'mysql'/s],
  [{ image: 'mine', implements: 'postgres', port: '26257' }, /26257.*protocol: 'postgres'/s],
])('%j gives a config for SQL transactions of at most 20 lines', async (flags, expected) => {
  const config = await configOf(flags);
  expect(config).toMatch(expected);
  expect(config.trimEnd().split('\n').length).toBeLessThanOrEqual(20);
});

test("an application's databases get the requests only if that is asked for", async () => {
  const services = 'api: { image: api, ports: [80] }, main: { image: postgres }, standby: { image: postgres }';
  expect(await configOf({ compose: 'compose.yaml' }, services)).not.toContain('sqlTransactions');
  expect(await configOf({ compose: 'compose.yaml', implements: 'postgres' }, services)).toMatch(
    /clientNodes: \['main', 'standby'\].*electionTimeout/s,
  );
});
