import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseExactly, withPlainDigits, writeExactly } from '../../core/history/exact-json.ts';
import type { Json, JsonObject } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { createRandom } from '../../core/util/random.ts';
import { commandOf } from './command.ts';
import { parseMessages } from './message.ts';
import { createServices, type Service } from './services.ts';
import { createTimerQueue } from './timer-queue.ts';

describe('the command of a node', () => {
  it('is split into arguments, and local files become absolute paths', () => {
    const folder = new URL('../../..', import.meta.url).pathname;
    expect(commandOf('python3 package.json --seed 7', folder)).toEqual([
      'python3',
      `${folder}package.json`,
      '--seed',
      '7',
    ]);
  });

  it('is looked up in PATH even if a local folder has the same name', () => {
    const folder = new URL('../../..', import.meta.url).pathname;
    expect(commandOf('harness', folder)).toEqual(['harness']);
    expect(commandOf('./harness', folder)).toEqual([`${folder}harness`]);
  });

  it('is a local file if that is executable, or if PATH has no such program', () => {
    const folder = mkdtempSync(join(tmpdir(), 'pitchpole-command-'));
    for (const name of ['echo', 'ls', 'my-node']) writeFileSync(join(folder, name), '#!/bin/sh\n');
    chmodSync(join(folder, 'echo'), 0o755);
    expect(commandOf('echo', folder)).toEqual([join(folder, 'echo')]);
    expect(commandOf('my-node', folder)).toEqual([join(folder, 'my-node')]);
    expect(commandOf('sh', folder)).toEqual(['sh']);
    expect(commandOf('ls', folder)).toEqual(['ls']);
    rmSync(folder, { recursive: true });
  });

  it('keeps quoted and escaped spaces', () => {
    expect(commandOf(`node -e 'a "b" c' "d e" f\\ g ''`, '/')).toEqual(['node', '-e', 'a "b" c', 'd e', 'f g', '/']);
  });

  it.each([
    ['  ', /--bin is empty/],
    ['node "a', /--bin.*"/],
  ])('%j is rejected', (text, message) => {
    expect(() => commandOf(text, '/')).toThrow(message);
  });
});

describe('an invalid line', () => {
  it.each([
    ['hello', 'is not JSON: `hello`'],
    ['[1]', 'is not an object'],
    ['{"body":{}}', 'has no `dest`'],
    ['{"dest":"n1","body":[]}', 'has no `body` object'],
    ['{"dest":"n1","body":{}}', 'has no `src`'],
    ['{"src":"","dest":"n1","body":{}}', 'has the unknown `src` ""'],
  ])('%s is reported with its node and line number', (line, what) => {
    const read = () => parseMessages('n2', line, 7, (name) => name === 'n2');
    expect(read).toThrow(HarnessError);
    expect(read).toThrow(`n2 printed an invalid message: line 7 of its standard output ${what}`);
  });
});

describe('a message', () => {
  const readAll = (line: string) => parseMessages('n2', line, 1, () => true);
  const read = (line: string) => readAll(line)[0];

  it('keeps the exact text of its body', () => {
    const body = '{"2":1.0,"1":[{"body":{}}],"text":"\\"}{\\u00e9"}';
    expect(read(`{"id": {"body": 1}, "body" : ${body} ,"src":"n2","dest":"n1"}`)?.text).toBe(body);
    expect(read(`{"src":"n2","dest":"n1","b\\u006fdy":${body}}`)?.text).toBe(body);
  });

  it('may share a line with another, as happens when threads print concurrently', () => {
    const message = (to: string) => `{"src":"n2","dest":"${to}","body":{"text":"}{"}}`;
    expect(readAll(`${message('n1')}${message('n3')}`).map(({ dest }) => dest)).toEqual(['n1', 'n3']);
    expect(() => readAll(`${message('n1')} and ${message('n3')}`)).toThrow('is not JSON');
    expect(() => readAll(`${message('n1')}{"src":`)).toThrow('is not JSON');
  });

  it('may start with a byte order mark and end with a carriage return', () => {
    expect(read('\ufeff{"src":"n2","dest":"n1","body":{}}\r')).toMatchObject({ dest: 'n1', body: {}, text: '{}' });
  });
});

describe('integers above 2^53', () => {
  const text = '{"id":9007199254740993,"of":[-9223372036854775808,"9007199254740993",12,1.5e+300,0.1234567890123456]}';

  it('keep their digits through parsing and writing', () => {
    expect(writeExactly(parseExactly(text) as Json)).toBe(text);
  });

  it('stay distinct, and appear in histories as strings of digits', () => {
    const [a, b] = parseExactly('[9007199254740992, 9007199254740993]') as Json[];
    expect(a).not.toEqual(b);
    expect(withPlainDigits([a ?? 0, b ?? 0])).toEqual(['9007199254740992', '9007199254740993']);
  });
});

describe('the timer queue', () => {
  it('runs actions in time order, and ties in insertion order', async () => {
    const timers = createTimerQueue();
    const seen: string[] = [];
    await new Promise<void>((resolve) => {
      const note = (name: string): void => {
        seen.push(name);
      };
      const start = timers.now;
      timers.at(start + 5_200_000, note, 'late');
      timers.at(start + 5_100_000, note, 'first');
      timers.at(start + 5_100_000, note, 'second');
      timers.at(start + 2_000_000, note, 'early');
      timers.at(start + 6_000_000, resolve, undefined);
    });
    expect(seen).toEqual(['early', 'first', 'second', 'late']);
  });

  it('never runs an action early, or after it is cleared', async () => {
    const timers = createTimerQueue();
    const due = timers.now + 3_300_000;
    const came = await new Promise<number>((resolve) => timers.at(due, () => resolve(timers.now), undefined));
    expect(came).toBeGreaterThanOrEqual(due);
    let ran = false;
    timers.at(0, () => (ran = true), undefined);
    timers.clear();
    await new Promise((resolve) => setTimeout(resolve, 5));
    expect(ran).toBe(false);
  });
});

describe('services', () => {
  const service = (name: string, seed = 1): Service => createServices(createRandom(seed)).get(name) as Service;
  const write = (value: number): JsonObject => ({ type: 'write', key: 'x', value });
  const read: JsonObject = { type: 'read', key: 'x' };

  it('lin-kv reads what was written, compares by value, and reports why a cas fails', () => {
    const { handle } = service('lin-kv');
    expect(handle('n1', read)).toMatchObject({ type: 'error', code: 20 });
    expect(handle('n1', { type: 'cas', key: 'x', from: 1, to: 2 })).toMatchObject({ code: 20 });
    expect(handle('n1', { type: 'write', key: 'x', value: { a: 1, b: [2] } })).toEqual({ type: 'write_ok' });
    expect(handle('n2', { type: 'cas', key: 'x', from: { b: [2], a: 1 }, to: 3 })).toEqual({ type: 'cas_ok' });
    expect(handle('n2', { type: 'cas', key: 'x', from: 4, to: 5 })).toMatchObject({ code: 22 });
    expect(handle('n1', read)).toEqual({ type: 'read_ok', value: 3 });
    expect(handle('n1', { type: 'cas', key: 'y', from: 0, to: 1, create_if_not_exists: true })).toEqual({
      type: 'cas_ok',
    });
    expect(handle('n1', { type: 'delete' })).toMatchObject({ code: 10 });
  });

  it('seq-kv may return stale values, but keeps monotonic reads and read-your-writes', () => {
    let stale = 0;
    for (let seed = 0; seed < 50; seed++) {
      const { handle } = service('seq-kv', seed);
      let last = 0;
      for (let value = 1; value <= 20; value++) {
        handle('n1', write(value));
        expect(handle('n1', read)).toEqual({ type: 'read_ok', value });
        const seen = handle('n2', read);
        const held = seen.type === 'error' ? 0 : (seen.value as number);
        expect(held).toBeGreaterThanOrEqual(last);
        if (held < value) stale++;
        last = held;
      }
    }
    expect(stale).toBeGreaterThan(0);
  });

  it('seq-kv may order a no-op write in the past, so that its client still sees a stale state', () => {
    // From Maelstrom's doc/services.md: n1 writes 1, n2 swaps 1 for 2, n1 writes 1 again, and the value remains 2.
    const ends = Array.from({ length: 50 }, (_, seed) => {
      const { handle } = service('seq-kv', seed);
      handle('n1', write(1));
      handle('n2', { type: 'cas', key: 'x', from: 1, to: 2, create_if_not_exists: true });
      handle('n1', write(1));
      handle('n3', write(3));
      return handle('n2', { type: 'cas', key: 'x', from: 3, to: 3 }).type === 'cas_ok' ? 'present' : 'past';
    });
    expect(new Set(ends)).toEqual(new Set(['present', 'past']));
    const kept = Array.from({ length: 50 }, (_, seed) => {
      const { handle } = service('seq-kv', seed);
      handle('n1', write(1));
      handle('n2', write(2));
      handle('n1', write(1));
      return handle('n2', read).value;
    });
    expect(new Set(kept)).toEqual(new Set([1, 2]));
  });

  it('lww-kv loses writes', () => {
    const { handle } = service('lww-kv');
    const read10 = Array.from({ length: 30 }, (_, value) => {
      handle('n1', write(value));
      return handle('n1', read).value === value;
    });
    expect(new Set(read10)).toEqual(new Set([true, false]));
  });

  it('lin-tso returns increasing timestamps', () => {
    const { handle } = service('lin-tso');
    const timestamps = Array.from({ length: 5 }, () => handle('n1', { type: 'ts' }).ts);
    expect(timestamps).toEqual([0, 1, 2, 3, 4]);
  });
});
