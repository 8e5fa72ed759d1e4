import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseExactly, withPlainDigits, writeExactly } from '../core/history/exact-json.ts';
import type { Json, JsonObject } from '../core/model/types.ts';
import { HarnessError } from '../core/util/errors.ts';
import { createRandom } from '../core/util/random.ts';
import { commandOf } from './command.ts';
import { readLetters } from './message.ts';
import { createServices, type Service } from './services.ts';
import { createTimerQueue } from './timer-queue.ts';

describe('the command of a node', () => {
  it('is words, and a file among them is the one where the person stands', () => {
    const folder = new URL('../..', import.meta.url).pathname;
    expect(commandOf('python3 package.json --seed 7', folder)).toEqual([
      'python3',
      `${folder}package.json`,
      '--seed',
      '7',
    ]);
  });

  it('is a bare name where PATH decides, though a folder here has that name', () => {
    const folder = new URL('../..', import.meta.url).pathname;
    expect(commandOf('harness', folder)).toEqual(['harness']);
    expect(commandOf('./harness', folder)).toEqual([`${folder}harness`]);
  });

  it('is the file beside the person where there is one that can be executed, or where PATH has none', () => {
    const folder = mkdtempSync(join(tmpdir(), 'pitchpole-command-'));
    for (const name of ['echo', 'ls', 'my-node']) writeFileSync(join(folder, name), '#!/bin/sh\n');
    chmodSync(join(folder, 'echo'), 0o755);
    expect(commandOf('echo', folder)).toEqual([join(folder, 'echo')]);
    expect(commandOf('my-node', folder)).toEqual([join(folder, 'my-node')]);
    expect(commandOf('sh', folder)).toEqual(['sh']);
    expect(commandOf('ls', folder)).toEqual(['ls']);
    rmSync(folder, { recursive: true });
  });

  it('keeps blanks between quotation marks and after a backslash', () => {
    expect(commandOf(`node -e 'a "b" c' "d e" f\\ g ''`, '/')).toEqual(['node', '-e', 'a "b" c', 'd e', 'f g', '/']);
  });

  it.each([
    ['  ', /--bin is empty/],
    ['node "a', /has a " without its partner/],
  ])('%j is refused', (text, message) => {
    expect(() => commandOf(text, '/')).toThrow(message);
  });
});

describe('a line that is no message', () => {
  it.each([
    ['hello', 'is not JSON: `hello`'],
    ['[1]', 'is not an object'],
    ['{"body":{}}', 'has no `dest`'],
    ['{"dest":"n1","body":[]}', 'has no object `body`'],
    ['{"dest":"n1","body":{}}', 'has no `src`'],
    ['{"src":"","dest":"n1","body":{}}', 'has the `src` "", which is nobody\'s name'],
  ])('%s is named with its node and number', (line, what) => {
    const read = () => readLetters('n2', line, 7, (name) => name === 'n2');
    expect(read).toThrow(HarnessError);
    expect(read).toThrow(`n2 printed a line that is no message: line 7 of its standard output ${what}`);
  });
});

describe('a message', () => {
  const readAll = (line: string) => readLetters('n2', line, 1, () => true);
  const read = (line: string) => readAll(line)[0];

  it('keeps the text of its body, whatever stands around and within it', () => {
    const body = '{"2":1.0,"1":[{"body":{}}],"said":"\\"}{\\u00e9"}';
    expect(read(`{"id": {"body": 1}, "body" : ${body} ,"src":"n2","dest":"n1"}`)?.text).toBe(body);
    expect(read(`{"src":"n2","dest":"n1","b\\u006fdy":${body}}`)?.text).toBe(body);
  });

  it('may stand on a line with another one, as threads print them that do not wait for each other', () => {
    const one = (to: string) => `{"src":"n2","dest":"${to}","body":{"said":"}{"}}`;
    expect(readAll(`${one('n1')}${one('n3')}`).map(({ dest }) => dest)).toEqual(['n1', 'n3']);
    expect(() => readAll(`${one('n1')} and ${one('n3')}`)).toThrow('is not JSON');
    expect(() => readAll(`${one('n1')}{"src":`)).toThrow('is not JSON');
  });

  it('may begin with a byte order mark and end as on Windows', () => {
    expect(read('\ufeff{"src":"n2","dest":"n1","body":{}}\r')).toMatchObject({ dest: 'n1', body: {}, text: '{}' });
  });
});

describe('whole numbers beyond 2^53', () => {
  const text = '{"id":9007199254740993,"of":[-9223372036854775808,"9007199254740993",12,1.5e+300,0.1234567890123456]}';

  it('keep their digits from one line to another', () => {
    expect(writeExactly(parseExactly(text) as Json)).toBe(text);
  });

  it('are different where their digits are, and stand in histories as digits', () => {
    const [a, b] = parseExactly('[9007199254740992, 9007199254740993]') as Json[];
    expect(a).not.toEqual(b);
    expect(withPlainDigits([a ?? 0, b ?? 0])).toEqual(['9007199254740992', '9007199254740993']);
  });
});

describe('the timer queue', () => {
  it('keeps the order of times, and of what was put in for the same time', async () => {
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

  it('is never early, and silent once it is cleared', async () => {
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

  it('lin-kv reads what was written, compares by content, and says why it does not swap', () => {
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

  it('seq-kv may answer from the past, but leads no client back, and shows a client its own writes', () => {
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

  it('seq-kv may put a write that changes nothing into the past, after which its client still does not see the present', () => {
    // The example of Maelstrom's doc/services.md: n1 writes 1, n2 swaps 1 for 2, n1 writes 1 again, and 2 is what is there.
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

  it('lww-kv forgets, which is what it is for', () => {
    const { handle } = service('lww-kv');
    const read10 = Array.from({ length: 30 }, (_, value) => {
      handle('n1', write(value));
      return handle('n1', read).value === value;
    });
    expect(new Set(read10)).toEqual(new Set([true, false]));
  });

  it('lin-tso counts, and never says a number twice', () => {
    const { handle } = service('lin-tso');
    const said = Array.from({ length: 5 }, () => handle('n1', { type: 'ts' }).ts);
    expect(said).toEqual([0, 1, 2, 3, 4]);
  });
});
