import { setTimeout as realDelay } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { Machine, Program } from './machine.ts';
import { createBed, scripted } from './testing/bed.ts';

const ms = 1_000_000;
const say = (machine: Machine, text: string): void => machine.print('stdout', `${text}\n`);

describe('the event loop for programs', () => {
  it('drains alternating ticks and promises before the next event', async () => {
    const bed = createBed();
    const alternate = (depth: number, done: () => void): void =>
      depth === 0 ? done() : process.nextTick(() => Promise.resolve().then(() => alternate(depth - 1, done)));
    bed.add(
      'a',
      scripted((machine) => {
        machine.after(0, () => say(machine, 'next event'));
        alternate(10, () => say(machine, 'drained'));
      }),
    );
    await bed.run(1);
    expect(bed.printed()).toEqual(['drained', 'next event']);
  });

  it('gives every escaped error to the process that caused it, at any position in a batch', async () => {
    const bed = createBed();
    const listeners = process.listeners('uncaughtException');
    const thrower: Program = {
      description: 'throws in every event',
      start(machine) {
        const fail = (): never => {
          throw machine.id;
        };
        for (let i = 0; i < 300; i++) {
          machine.after(0, () => {
            process.nextTick(fail);
            process.nextTick(fail);
            Promise.reject(machine.id);
          });
        }
        return {
          usesMicrotasks: true,
          enter: (event) => event(),
          uncaught: (error, origin) => say(machine, `${origin} ${error}`),
          signal() {},
          dispose() {},
        };
      },
    };
    bed.add('a', thrower);
    bed.add('b', thrower);
    await bed.run(1);
    for (const id of ['a', 'b']) {
      const once = [`uncaughtException ${id}`, `uncaughtException ${id}`, `unhandledRejection ${id}`];
      expect(bed.printed(id)).toEqual(Array.from({ length: 300 }, () => once).flat());
    }
    expect(process.listeners('uncaughtException')).toEqual(listeners);
  });

  it('lets real timers fire between dear events, long before a batch is full', async () => {
    const bed = createBed();
    let [events, eventsAtTimer] = [0, 0];
    bed.add(
      'a',
      scripted((machine) => {
        const work = (): void => {
          if (++events === 1) void realDelay(0).then(() => (eventsAtTimer = events));
          Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 110);
        };
        for (let i = 0; i < 4; i++) machine.after(0, work);
      }),
    );
    await bed.run(1);
    expect([1, 2]).toContain(eventsAtTimer);
  });

  it('stops time until real work has finished', async () => {
    const bed = createBed();
    bed.add(
      'a',
      scripted((machine) => {
        machine.waitFor(realDelay(20, 'work'), ms, (result) => say(machine, result.status));
        machine.after(2 * ms, () => say(machine, 'timer'));
      }),
    );
    await bed.run(3);
    expect(bed.printed()).toEqual(['fulfilled', 'timer']);
  });

  it('holds events during a pause, and then runs timers first', async () => {
    const bed = createBed();
    bed.add(
      'a',
      scripted((machine) => {
        machine.waitFor(Promise.resolve(), 2 * ms, () => say(machine, 'I/O'));
        machine.after(3 * ms, () => say(machine, 'timer'));
      }),
    );
    bed.at(1, () => bed.pause('a'));
    bed.at(10, () => bed.resume('a'));
    await bed.run(20);
    expect(bed.lines.map(({ atMs, text }) => [atMs, text])).toEqual([
      [10, 'timer'],
      [10, 'I/O'],
    ]);
  });

  it('keeps the order of events during a stall', async () => {
    const bed = createBed();
    bed.add(
      'a',
      scripted((machine) => {
        machine.waitFor(Promise.resolve(), 2 * ms, () => say(machine, 'I/O'));
        machine.after(3 * ms, () => say(machine, 'timer'));
      }),
    );
    bed.host('a').stalls = (now) => (now > ms && now < 5 * ms ? 8 * ms : 0);
    await bed.run(20);
    expect(bed.lines.map(({ atMs, text }) => [Math.round(atMs), text])).toEqual([
      [10, 'I/O'],
      [10, 'timer'],
    ]);
  });

  it('ignores what a process does after it has exited', async () => {
    const bed = createBed();
    bed.add(
      'a',
      scripted((machine) => {
        machine.print('stdout', 'unfinished');
        machine.exit(3);
        say(machine, 'too late');
        machine.disk.append('file', new Uint8Array(1));
      }),
    );
    await bed.run(1);
    expect(bed.printed()).toEqual(['unfinished']);
    expect(bed.exits).toEqual([{ atMs: 0, node: 'a', status: 3 }]);
    expect(bed.host('a').disk.list()).toEqual([]);
  });

  it('ends the run when a program is refused', async () => {
    const bed = createBed();
    bed.add(
      'a',
      scripted((machine) => machine.refuse(new Error('no threads'))),
    );
    await expect(bed.run(1)).rejects.toThrow('no threads');
  });

  it('names a process that keeps time from passing', async () => {
    const bed = createBed();
    bed.add('spinner', {
      description: 'a busy loop',
      start(machine) {
        const spin = (): void => void machine.after(0, spin);
        spin();
        return { usesMicrotasks: false, enter: (event) => event(), signal() {}, dispose() {} };
      },
    });
    await expect(bed.run(1)).rejects.toThrow('spinner is in a busy loop');
  });
});
