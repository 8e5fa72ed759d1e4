import { expect, it } from 'vitest';
import type { ContainerNode } from './container-node.ts';
import { readStamped, withEngineTimes } from './engine-times.ts';

it("dates lines that arrived late by the engine's timestamps, whatever its clock says", async () => {
  const frame = (text: string): Buffer =>
    Buffer.concat([Buffer.of(1, 0, 0, 0, 0, 0, 0, text.length), Buffer.from(text)]);
  const output = ['2031-01-01T00:00:00.001000000Z first\n', '2031-01-01T00:00:00.5Z second\n'];
  const stamped = await readStamped({
    id: 'api',
    setting: {},
    lines: () => 2,
    redact: String,
    container: { logs: async () => Buffer.concat(output.map(frame)) },
  } as unknown as ContainerNode);
  const arrived = [
    { at: 10e6, node: 'api', text: 'first' },
    { at: 600e6, node: 'db', text: 'unknown to the engine' },
    { at: 900e6, node: 'api', text: 'second' },
  ];
  expect(withEngineTimes(arrived, stamped).map(({ at, text }) => [Math.round(at / 1e6), text])).toEqual([
    [10, 'first'],
    [509, 'second'],
    [600, 'unknown to the engine'],
  ]);
});

it('is not misled by a line that the engine stamped after it had arrived', () => {
  const lines = (times: readonly number[]) => times.map((at, number) => ({ at, node: 'api', text: `line ${number}` }));
  const dated = withEngineTimes(lines([10, 20, 30, 40, 90]), lines([1010, 1027, 1030, 1040, 1050]));
  expect(dated.map(({ at }) => at)).toEqual([10, 20, 30, 40, 50]);
});
