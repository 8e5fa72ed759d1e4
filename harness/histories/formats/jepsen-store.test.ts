/** Tests finding the history from a Jepsen folder or result file. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { historyFileOf } from './jepsen-store.ts';

let folder: string;
const write = (file: string, text = '{}'): void => {
  mkdirSync(dirname(join(folder, file)), { recursive: true });
  writeFileSync(join(folder, file), text);
};
const found = (path: string): string => historyFileOf(join(folder, path)).slice(folder.length + 1);

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'store-'));
  write('store/bank/20260101T000000.000Z/history.edn');
  write('store/bank/20260101T000000.000Z/history.txt');
  write('store/bank/20260101T000000.000Z/results.edn', '{:valid? false}');
  write('store/bank/20260103T000000.000+0000/history.txt.gz');
  write('store/append/20260102T000000.000Z/jepsen.log');
});
afterEach(() => rmSync(folder, { recursive: true }));

describe('finds the history', () => {
  it.each([
    ['store/bank/20260101T000000.000Z', 'store/bank/20260101T000000.000Z/history.edn'],
    ['store/bank/20260101T000000.000Z/results.edn', 'store/bank/20260101T000000.000Z/history.edn'],
    ['store/append/20260102T000000.000Z', 'store/append/20260102T000000.000Z/jepsen.log'],
    ['store/bank', 'store/bank/20260103T000000.000+0000/history.txt.gz'],
    ['store', 'store/bank/20260103T000000.000+0000/history.txt.gz'],
    ['.', 'store/bank/20260103T000000.000+0000/history.txt.gz'],
    ['store/bank/20260101T000000.000Z/history.txt', 'store/bank/20260101T000000.000Z/history.txt'],
  ])('%s', (path, file) => {
    expect(found(path)).toBe(file);
  });

  it('follows a `latest` link unless it is broken', () => {
    symlinkSync('append/20260102T000000.000Z', join(folder, 'store/latest'));
    symlinkSync('/gone/20260102T000000.000Z', join(folder, 'store/bank/latest'));
    expect(found('store')).toBe('store/latest/jepsen.log');
    expect(found('store/bank')).toBe('store/bank/20260103T000000.000+0000/history.txt.gz');
  });

  it('accepts a folder with one file of another name', () => {
    write('attached/report-17.edn');
    expect(found('attached')).toBe('attached/report-17.edn');
    write('results/program.jsonl');
    write('results/program.n0.log');
    expect(found('results')).toBe('results/program.jsonl');
  });
});

it('rejects a folder with no history or with several', () => {
  write('empty/notes.md');
  write('several/a.edn');
  write('several/b.edn');
  expect(() => found('empty')).toThrow('is a folder without a history');
  expect(() => found('several')).toThrow('2 files that could be a history');
  expect(found('several/a.edn')).toBe('several/a.edn');
  expect(found('nowhere')).toBe('nowhere');
});
