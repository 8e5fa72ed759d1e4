import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { Context } from '../context.ts';
import { create } from './new.ts';

test('the HTTP client is not sent to a database that publishes its port', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-new-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const services = 'services: { api: { image: api, ports: [80] }, db: { image: db, ports: ["5432:5432"] } }';
  writeFileSync(join(folder, 'compose.yaml'), services);
  await create({ folder, stdout: { write: () => true } } as unknown as Context, 'shop', { compose: 'compose.yaml' });
  expect(readFileSync(join(folder, 'pitchpole.config.ts'), 'utf8')).toContain("clientNodes: ['api']");
});
