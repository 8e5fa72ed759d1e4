import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { openProject, selectPatterns } from './lookup.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-lookup-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const target = `{ name: 'mine', worlds: [], roles() {}, defaultNodes: 1, reference: {}, clients: {}, patterns: [{ id: 'mine/a', flaws: [] }] }`;
writeFileSync(join(folder, 'both.mjs'), `export default { targets: [${target}] };`);
writeFileSync(join(folder, 'own.mjs'), `export default { targets: [${target}], builtIn: false };`);

it.each([
  ['own.mjs', undefined, false],
  ['both.mjs', [], false],
  ['both.mjs', ['mine', 'mine/a'], false],
  ['both.mjs', ['mine', 'lock'], true],
  ['both.mjs', undefined, true],
])('with %s and the names %j, built-in targets are loaded: %s', async (file, names, isLoaded) => {
  const { registry, url } = await openProject(folder, file, names);
  expect(registry.targets).toHaveProperty('mine');
  expect('lock' in registry.targets).toBe(isLoaded);
  expect(url.includes('builtIn=false')).toBe(!isLoaded);
  expect(registry.nemeses).toHaveProperty('figure-eight');
});

it('`libraries` selects every built-in library and nothing else', async () => {
  const { registry } = await openProject(folder, 'both.mjs');
  const libraries = Object.values(registry.targets).filter(({ kind }) => kind === 'library');
  const selected = new Set(selectPatterns(registry, ['libraries'], undefined).map(({ target }) => target));
  expect(libraries.length).toBeGreaterThan(0);
  expect([...selected]).toEqual(libraries);
});
