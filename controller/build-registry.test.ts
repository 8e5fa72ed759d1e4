import { describe, expect, it } from 'vitest';
import { checkers as generalCheckers } from '../checkers/index.ts';
import { nemeses, workloads } from '../targets/built-ins.ts';
import type { Target } from '../targets/catalogue/flaws.ts';
import { notebook } from '../targets/catalogue/notebook.fixture.ts';
import { buildRegistry } from './build-registry.ts';

const target = (name: string, fields: Partial<Target> = {}): Target => ({ ...notebook, name, ...fields });
const workload = (name: string) => ({ ...workloads.register, name });
const nemesis = (name: string) => ({ ...nemeses.kill, name });

describe('a name collision', () => {
  it.each([
    ['Two nemeses are named `kill`', { nemeses: [nemesis('kill')] }],
    ['Two nemeses are named `figure-eight`', { targets: [target('a', { nemeses: [nemesis('figure-eight')] })] }],
    ['Two workloads are named `register`', { builtIn: false, workloads: [workload('register')] }],
    ['Two workloads are named `x`', { workloads: [workload('x'), workload('x')] }],
    ['one in a and one in b', { targets: ['a', 'b'].map((name) => target(name, { workloads: [workload('x')] })) }],
    ['Two targets are named `a`', { targets: [target('a'), target('a')] }],
  ])('is an error: %s', (message, config) => {
    expect(() => buildRegistry(config, {})).toThrow(message);
  });

  it('is not an error if the same object is listed twice', () => {
    const shared = workload('x');
    const config = { workloads: [workloads.register, shared], targets: [target('a', { workloads: [shared] })] };
    expect(buildRegistry(config, {}).workloads.x).toBe(shared);
  });

  it('is not an error with a built-in target that is replaced or left out', () => {
    const own = target('batch', { workloads: [workload('items')] });
    const replaced = buildRegistry({ targets: [own] }, { batch: target('batch') });
    expect(replaced.targets.batch).toBe(own);
    expect(replaced.workloads.items).toBe(own.workloads?.[0]);
    // `recoverable-stream` has the same workload. Mutation testing replaces only one of the two targets.
    const stream = target('stream', { workloads: [workload('measurements')] });
    expect(buildRegistry({ targets: [stream] }, {}).workloads.measurements).toBe(stream.workloads?.[0]);
    const items = workload('items');
    expect(buildRegistry({ builtIn: false, workloads: [items] }, {}).workloads.items).toBe(items);
  });
});

it("a target's checker has only a qualified name", () => {
  const [mine, other] = [() => generalCheckers.crashes(), () => generalCheckers.crashes()];
  const targets = [
    target('a', { checkers: { effects: mine, shared: mine, unique: mine } }),
    target('b', { checkers: { shared: other } }),
  ];
  const { checkers } = buildRegistry({ targets }, {});
  expect(checkers).toMatchObject({
    effects: generalCheckers.effects,
    'a/effects': mine,
    'b/shared': other,
    'a/unique': mine,
  });
  expect(checkers).toHaveProperty(['retry/effects']);
  expect(checkers).not.toHaveProperty('unique');
});
