import { expect, it } from 'vitest';
import type { GeneratorContext } from '../core/generators/generator.ts';
import type { Script, ScriptOperation } from '../core/model/types.ts';
import { createRandom } from '../core/util/random.ts';
import { playScript } from './script.ts';

const operation = (at: number, process: number): ScriptOperation => ({
  at,
  process,
  action: 'write',
  input: at,
  phase: 'main',
});
const script = (...operations: ScriptOperation[]): Script => ({ duration: 1000, operations });
const context = (now: number, ...free: number[]): GeneratorContext => ({
  now,
  free,
  threads: 4,
  nodes: ['n1'],
  random: createRandom(1),
});

it('plays operations in time order, even if they are listed in another', () => {
  const step = playScript(script(operation(7, 1), operation(3, 0)), 'main').next(context(9, 0, 1));
  expect(step).toMatchObject({ kind: 'invoke', thread: 0, invocation: { input: 3 } });
});

it('lets a later operation pass one whose process is busy, and never one of the same process', () => {
  const generator = playScript(script(operation(1, 0), operation(2, 0), operation(3, 2)), 'main');
  expect(generator.next(context(5, 1, 2))).toMatchObject({ kind: 'invoke', thread: 2 });
  expect(generator.next(context(2, 1, 2))).toMatchObject({ kind: 'wait', until: 3 });
  expect(generator.next(context(5, 1))).not.toHaveProperty('until');
});

it('does not scan beyond the first operation that is not due', () => {
  let reads = 0;
  const many = Array.from({ length: 1000 }, (_, at) => operation(at, at % 4));
  const watched = new Proxy(operation(500, 0), {
    get(target, name) {
      if (name === 'process') reads++;
      return Reflect.get(target, name) as unknown;
    },
  });
  const generator = playScript(script(...many.with(500, watched)), 'main');
  expect(generator.next(context(-1, 0, 1, 2, 3))).toMatchObject({ kind: 'wait', until: 0 });
  expect(reads).toBe(0);
});
