import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, readSync, writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { describe, expect, test } from 'vitest';
import { isAwake, isStopped, signal, stateOf, waitForState } from '../processes.ts';
import { setClockOffset, split } from './vdso.ts';
import { patchedFunctions, stubs } from './vdso-code.ts';
import { layOut } from './vdso-layout.ts';

describe('a vDSO stub', () => {
  test('jumps only to the starts of instructions inside itself', () => {
    for (const name of patchedFunctions) {
      const { starts, jumps } = decode(stubs[name].code);
      expect(jumps.length, name).toBeGreaterThan(0);
      for (const target of jumps) expect(starts, `${name} jumps to ${target}`).toContain(target);
    }
  });

  test('reads aligned data words that follow the code', () => {
    for (const name of patchedFunctions) {
      const stub = stubs[name];
      const { loads } = decode(stub.code);
      const words = stub.fraction === undefined ? [stub.seconds] : [stub.seconds, stub.fraction];
      expect(loads, name).toEqual(words);
      expect(stub.seconds % 8).toBe(0);
      expect(stub.seconds).toBe(stub.code.length);
      expect(stub.length).toBe(stub.code.length + 8 * words.length);
    }
  });

  test('gets negative offsets as floored seconds and a positive remainder', () => {
    expect(split(-1_500_000_000n)).toEqual({ seconds: -2n, nanoseconds: 500_000_000n });
    expect(split(-2_000_000_000n)).toEqual({ seconds: -2n, nanoseconds: 0n });
    expect(split(1_250_000_000n)).toEqual({ seconds: 1n, nanoseconds: 250_000_000n });
  });
});

const hour = 3_600_000;

describe.skipIf(process.platform !== 'linux' || process.arch !== 'x64')('a running process', () => {
  test.each([
    ['that is unmodified', false],
    ['that has no more than 16 bytes for a function', true],
  ])('with a vDSO %s sees its wall clock jump and return, and its monotonic clock unaffected', async (_, isShort) => {
    const script = `require('readline').createInterface({ input: process.stdin }).on('line', () =>
      console.log(JSON.stringify({ wall: Date.now(), mono: String(process.hrtime.bigint()), file: require('fs').statSync('.').size })))`;
    const child = spawn(process.execPath, ['-e', script], { stdio: ['pipe', 'pipe', 'inherit'] });
    const lines = createInterface({ input: child.stdout });
    const ask = async (): Promise<{ wall: number; mono: bigint }> => {
      child.stdin.write('\n');
      const [line] = (await once(lines, 'line')) as [string];
      const { wall, mono } = JSON.parse(line) as { wall: number; mono: string };
      return { wall, mono: BigInt(mono) };
    };
    try {
      await ask();
      const pid = child.pid as number;
      if (isShort) shorten(pid);
      for (const offset of [hour, -hour, 2_500, -2_500, 0]) {
        const wanted = BigInt(offset) * 1_000_000n;
        expect((await setClockOffset(pid, wanted)).readBack).toBe(wanted);
        const before = { wall: Date.now(), mono: process.hrtime.bigint() };
        const seen = await ask();
        expect(seen.wall - offset).toBeGreaterThanOrEqual(before.wall);
        expect(seen.wall - offset).toBeLessThanOrEqual(Date.now());
        expect(seen.mono).toBeGreaterThanOrEqual(before.mono);
        expect(seen.mono).toBeLessThanOrEqual(process.hrtime.bigint());
      }
    } finally {
      child.kill('SIGKILL');
    }
  });
});

test.skipIf(process.platform !== 'linux' || process.arch !== 'x64').each([true, false])(
  'setting the clock leaves a stopped process stopped only if a nemesis paused it: %s',
  async (isPaused) => {
    const child = spawn('sleep', ['60']);
    await once(child, 'spawn');
    const pid = child.pid as number;
    try {
      signal(pid, 'SIGSTOP');
      expect(await waitForState([pid], isStopped)).toEqual([]);
      await setClockOffset(pid, 0n, () => isPaused);
      if (isPaused) expect(stateOf(pid)).toBe('T');
      else expect(await waitForState([pid], isAwake)).toEqual([]);
    } finally {
      child.kill('SIGKILL');
    }
  },
);

/** Edits a process's unwind table so that each clock function appears to be 16 bytes long. */
function shorten(pid: number): void {
  const [low, high] = (/^(\w+)-(\w+) .*\[vdso\]$/m.exec(readFileSync(`/proc/${pid}/maps`, 'utf8')) ?? [])
    .slice(1)
    .map((address) => Number.parseInt(address, 16)) as [number, number];
  const memory = openSync(`/proc/${pid}/mem`, 'r+');
  try {
    const image = Buffer.alloc(high - low);
    readSync(memory, image, 0, image.length, low);
    const table = image.indexOf(Buffer.from([0x01, 0x1b, 0x03, 0x3b]));
    layOut(image).forEach(({ entry }, row) => {
      const start = Buffer.alloc(4);
      start.writeInt32LE(entry + 16 - table);
      writeSync(memory, start, 0, 4, low + table + 12 + 8 * row);
    });
    readSync(memory, image, 0, image.length, low);
    expect(layOut(image).filter(({ entry, offset }) => entry !== offset)).toHaveLength(3);
  } finally {
    closeSync(memory);
  }
}

/** A disassembler for just the instructions that the stubs use. */
function decode(code: Buffer): { starts: number[]; jumps: number[]; loads: number[] } {
  const starts: number[] = [];
  const jumps: number[] = [];
  const loads: number[] = [];
  for (let at = 0; at < code.length;) {
    starts.push(at);
    const [first = 0, second = 0, third = 0] = code.subarray(at);
    const is = (...bytes: number[]): boolean => bytes.every((byte, index) => code[at + index] === byte);
    if (is(0x48, 0x8b, 0x15) || is(0x48, 0x03, 0x05)) {
      loads.push(at + 7 + code.readInt32LE(at + 3));
      at += 7;
    } else if ([0x74, 0x75, 0x7c].includes(first)) {
      jumps.push(at + 2 + code.readInt8(at + 1));
      at += 2;
    } else if (first === 0xb8) at += 5;
    else if (is(0x48, 0x81)) at += 7;
    else if (is(0x83)) at += 3;
    else if (first === 0x48 && [0x03, 0x89].includes(second) && (third & 0xc0) === 0x40) at += 4;
    else if (first === 0x48) at += 3;
    else if ([0x0f, 0x85, 0x31].includes(first)) at += 2;
    else at += 1; // ret, nop, push, pop
  }
  return { starts, jumps, loads };
}
