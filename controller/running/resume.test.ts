import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Context } from '../context.ts';
import { resolveSettings } from '../options/options.ts';
import { findStopped } from './resume.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'pitchpole-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const progress = {
  version: '1.0.0',
  baseSeed: 7,
  seeds: 5000,
  twins: 'fixed',
  overrides: { nodes: 3 },
  patterns: ['a/b'],
  flaws: {},
};
const stop = (id: string, change = {}): void => {
  mkdirSync(join(folder, 'runs', id), { recursive: true });
  writeFileSync(join(folder, 'runs', id, 'progress.json'), JSON.stringify({ ...progress, ...change }));
};
const find = (run: string | true, flags: Record<string, unknown> = {}, filters: string[] = []) =>
  findStopped(
    { folder, version: '1.0.0' } as Context,
    resolveSettings({ out: 'runs', ...flags }, {}, { seeds: 3, rate: 9 }),
    filters,
    run,
  );

test('resumes the newest run with its stored settings and the current workers', () => {
  stop('1');
  stop('2', { seeds: 6000 });
  const { id, settings } = find(true, { workers: '3' });
  expect(id).toBe('2');
  expect(settings).toMatchObject({ world: 'sim', seed: 7, seeds: 6000, variant: 'fixed', nodes: 3, workers: 3 });
  // The config file's rate does not apply, because the stored run had none.
  expect(settings.rate).toBeUndefined();
  expect(find('1').settings.seeds).toBe(5000);
  // A folder works from any working directory.
  const elsewhere = find(join(folder, 'runs', '1'), { out: 'other' });
  expect([elsewhere.id, elsewhere.settings.out]).toEqual(['1', join(folder, 'runs')]);
});

test('refuses options that the stored run has fixed', () => {
  stop('1');
  expect(() => find(true, { seeds: '9' })).toThrow('--seeds cannot be given again');
  expect(() => find(true, {}, ['consensus'])).toThrow('`consensus` cannot be given again');
});

test('refuses if there is no interrupted run, or if another version started it', () => {
  expect(() => find(true)).toThrow('There is no interrupted run');
  stop('1', { version: '0.9.0' });
  expect(() => find(true)).toThrow('was started by pitchpole 0.9.0');
});
