import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Model } from '../types.ts';
import { appendList } from './append-list.ts';
import { log } from './log.ts';
import { priorityQueue } from './priority-queue.ts';
import { queue } from './queue.ts';
import { stack } from './stack.ts';

function testReplay<S, I, O>(model: Model<S, I, O>, put: (value: number) => NoInfer<I>, other: NoInfer<I>): void {
  test(`replaying a ${model.name} gives the same state as its steps`, async () => {
    const anyInputs = fc.array(fc.oneof(fc.nat(9).map(put), fc.constant(other)), { size: 'medium' });
    await fc.assert(
      fc.property(anyInputs, (inputs) => {
        const stepped = inputs.reduce((state, input) => model.step(state, input, undefined) as S, model.init);
        expect(model.replay?.(inputs)).toEqual(stepped);
      }),
    );
  });
}

testReplay(appendList({ initial: [1] }), (value) => ({ action: 'append' as const, value }), { action: 'read' });
testReplay(log({ initial: [1] }), (value) => ({ action: 'append' as const, value }), { action: 'read', at: 0 });
testReplay(queue<number>(), (value) => ({ action: 'enqueue' as const, value }), { action: 'dequeue' });
testReplay(stack<number>(), (value) => ({ action: 'push' as const, value }), { action: 'pop' });
testReplay(priorityQueue<number>(), (value) => ({ action: 'insert' as const, value }), { action: 'extract' });
