/**
 * Model adapters for locks and semaphores. The owner is the operation's input if that is a string or number, otherwise its process.
 *
 * A failure differs from an output of `false`. A failed operation, such as one that gave up waiting, reveals nothing about the
 * lock. An output of `false` observed that the lock was unavailable.
 */
import {
  type FencedLockInput,
  type FencedLockState,
  fencedLock,
  type MutexInput,
  mutex,
  type ReentrantLockInput,
  type ReentrantLockState,
  reentrantLock,
  type SemaphoreInput,
  semaphore,
} from 'pitchpole/porcupine-ts';
import type { Operation } from '../../harness/core/model/types.ts';
import { adapter, failed, type ModelAdapter } from './model-adapter.ts';

type LockAction = MutexInput['action'];

const lockAction = ({ action }: Operation): LockAction =>
  action === 'release' ? 'release' : action === 'try-acquire' ? 'try-acquire' : 'acquire';

const refusal = ({ completion }: Operation): { output?: boolean } =>
  completion.type === 'ok' && typeof completion.output === 'boolean' ? { output: completion.output } : {};

const ownerOf = ({ input, process }: Operation): string | number =>
  typeof input === 'string' || typeof input === 'number' ? input : process;

const semaphoreOf = (permits: number): ModelAdapter =>
  adapter<Readonly<Record<string, number>>, SemaphoreInput, boolean>({
    about: `${permits} ${permits === 1 ? 'permit' : 'permits'} that any client may release; the input is the number of permits (default: 1)`,
    actions: ['acquire', 'try-acquire', 'release'],
    model: semaphore({ permits }),
    translate(operation) {
      if (failed(operation)) return undefined;
      const { input } = operation;
      const count = typeof input === 'number' ? { permits: input } : {};
      return { input: { action: lockAction(operation), ...count }, ...refusal(operation) };
    },
  });

export const lockModels = {
  mutex: adapter<string | number | null, MutexInput, boolean>({
    about: 'a lock that any client may release',
    actions: ['acquire', 'try-acquire', 'release'],
    model: mutex(),
    translate: (operation) =>
      failed(operation) ? undefined : { input: { action: lockAction(operation) }, ...refusal(operation) },
  }),
  'reentrant-lock': adapter<ReentrantLockState, ReentrantLockInput, boolean>({
    about: 'a lock that its holder may acquire again; the owner is the input or the process',
    actions: ['acquire', 'try-acquire', 'release'],
    model: reentrantLock(),
    translate: (operation) =>
      failed(operation)
        ? undefined
        : { input: { action: lockAction(operation), owner: ownerOf(operation) }, ...refusal(operation) },
  }),
  semaphore: semaphoreOf(2),
  'fenced-lock': adapter<FencedLockState, FencedLockInput, number | boolean>({
    about: 'a lock that returns a larger fencing token for each acquisition; the owner is the input or the process',
    actions: ['acquire', 'try-acquire', 'release'],
    model: fencedLock(),
    translate(operation) {
      if (failed(operation)) return undefined;
      const input = { action: lockAction(operation), owner: ownerOf(operation) };
      const { completion } = operation;
      const token = completion.type === 'ok' && typeof completion.output === 'number' ? completion.output : undefined;
      return token === undefined ? { input, ...refusal(operation) } : { input, output: token };
    },
  }),
} as const satisfies Readonly<Record<string, ModelAdapter>>;
