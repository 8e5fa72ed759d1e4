import { expect, it } from 'vitest';
import type { NodeActivity } from '#harness/core/faults/activity';
import { scripted } from '../testing/bed.ts';
import { deployed, ms, startToy } from '../testing/toy-system.ts';

const ignore = { data() {}, ended() {}, failed() {} };

/** Every second, `api` sends the next digit on a connection that it opened 500 ms earlier. `db` prints and stores it. */
const programs = {
  api: deployed(
    scripted((machine) => {
      const send = (digit: number): void => {
        const stream = machine.connect(
          { address: machine.resolve('db')[0] as string, port: 80 },
          { ...ignore, connected() {} },
        );
        machine.after(500 * ms, () => stream.write(Buffer.from(`${digit}`)));
        machine.after(600 * ms, () => stream.reset());
        machine.after(1000 * ms, () => send(digit + 1));
      };
      send(0);
    }),
    { after: ['db'] },
  ),
  db: deployed(
    scripted((machine) =>
      machine.listen({ address: '0.0.0.0', port: 80 }, () => ({
        ...ignore,
        data(bytes) {
          machine.beforeFileCall({ call: 'create', file: 'log' });
          machine.print('stdout', `${bytes}\n`);
        },
      })),
    ),
    { ports: [80] },
  ),
};

it.each([
  { kind: 'line', node: 'db', text: expect.stringMatching(/^\d$/) },
  { kind: 'file', node: 'db', call: 'create', site: 'create of log' },
  { kind: 'message', node: 'db', from: 'api' },
] as const)('a fault lands at the instant of a $kind, and an ended watch sees no more', async (expected) => {
  const { cluster, play } = await startToy({ programs });
  await play(async () => {
    const seen: [NodeActivity, number][] = [];
    let wake = (): void => {};
    const stop = await cluster.activities?.watch(expected.kind, (activity) => {
      seen.push([activity, cluster.now()]);
      wake();
    });
    await new Promise<void>((resolve) => {
      wake = resolve;
    });
    stop?.();
    await cluster.inject({ kind: 'clock', node: 'db', offset: ms });
    const injectedAt = cluster.now();
    await cluster.sleep(2000 * ms);
    expect(seen).toEqual([[expected, injectedAt]]);
  });
});

it('a stalled message arrives after newer ones, although its sender has reset it, is dead and is cut off', async () => {
  const { cluster, play } = await startToy({ programs });
  const digits: number[] = [];
  await play(async () => {
    await cluster.activities?.watch('line', (line) => line.kind === 'line' && digits.push(Number(line.text)));
    while (digits.length === 0) await cluster.sleep(10 * ms);
    await cluster.sleep(750 * ms);
    const stall = await cluster.inject({ kind: 'stall', nodes: ['db'] });
    await cluster.sleep(2000 * ms);
    await cluster.inject({ kind: 'cut', grudge: new Map([['db', ['api']]]) });
    await cluster.inject({ kind: 'kill', nodes: ['api'] });
    await stall.heal();
    await cluster.sleep(100 * ms);
  });
  expect(digits.map((digit) => digit - (digits[0] as number))).toEqual([0, 2, 1]);
});
