import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { addToManifest, prune, type RunGroup, writeManifest } from './retention.ts';

let folder = '';
let root = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'pitchpole-keep-'));
  root = join(folder, 'runs');
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function unfinished(id: string, parent = root): string {
  mkdirSync(join(parent, id), { recursive: true });
  writeFileSync(join(parent, id, 'result.json'), '{}');
  return join(parent, id);
}

function finished(id: string, run: { passed?: boolean; group?: RunGroup } = {}, parent = root): string {
  const path = unfinished(id, parent);
  writeManifest(path, { passed: true, ...run }, ['result.json']);
  return path;
}

const left = (keep: number): string[] => {
  prune(root, keep);
  return readdirSync(root).sort();
};

it('keeps the runs that finished last, whatever their names', () => {
  for (const id of ['d', 'c', 'b', 'a']) finished(id);
  expect(left(2)).toEqual(['a', 'b']);
});

it.each<[string, () => unknown]>([
  ['failed', () => finished('old', { passed: false })],
  ['is in progress or from an earlier release', () => unfinished('old')],
  ['was renamed', () => renameSync(finished('other'), join(root, 'old'))],
  ["has a user's file", () => writeFileSync(join(finished('old'), 'notes.txt'), '')],
  ["has a user's folder", () => mkdirSync(join(finished('old'), 'notes'))],
  ['has an edited file', () => writeFileSync(join(finished('old'), 'result.json'), '{"note":1}')],
  ['has a link', () => symlinkSync(folder, join(finished('old'), 'link'))],
  ['has a damaged manifest', () => writeFileSync(join(finished('old'), '.manifest.json'), '{')],
  [
    'is a link',
    () => symlinkSync(finished('old', {}, folder), join(mkdirSync(root, { recursive: true }) ?? '', 'old')),
  ],
])('never deletes a run that %s', (_, make) => {
  make();
  finished('passed');
  finished('new');
  expect(left(1)).toEqual(['new', 'old']);
  expect(readdirSync(join(root, 'old'))).toContain('result.json');
});

it('deletes files that a later command added', () => {
  writeFileSync(join(finished('old'), 'junit.xml'), '');
  addToManifest(join(root, 'old'), ['junit.xml']);
  finished('new');
  expect(left(1)).toEqual(['new']);
});

it('counts the shards of a suite as one run, and keeps all of them if one failed', () => {
  for (const night of ['a', 'b', 'c']) {
    for (const part of ['1', '2'])
      finished(night + part, { group: { name: 'suite', part }, passed: night + part !== 'a2' });
  }
  expect(left(1)).toEqual(['a1', 'a2', 'c1', 'c2']);
});
