// The worker's entry point, for both Web Workers and Node threads. It imports the task's model and checks the
// partitions in order, stopping at the first invalid one.
import { checkOperations } from '../check.ts';
import { type Answer, type AnyModel, importModel, optionsOf, type Task } from './protocol.ts';
import type { Globals, Port } from './spawn.ts';

let model: Promise<AnyModel> | undefined; // shared by all tasks, because a worker serves one check

const thread = (globalThis as Globals).process?.getBuiltinModule?.('node:worker_threads').parentPort;
const port = thread ?? (globalThis as unknown as Port);
port.addEventListener('message', ({ data }) => void perform(data as Task).then((answer) => port.postMessage(answer)));

async function perform({ model: reference, jobs, limits }: Task): Promise<Answer> {
  try {
    model ??= importModel(reference);
    const loaded = await model;
    const results = [];
    for (const { operations, configurations } of jobs) {
      const result = checkOperations(loaded, operations, optionsOf(limits, configurations));
      results.push(result);
      if (result.verdict === 'invalid') break;
    }
    return { results };
  } catch (error) {
    return { error: error instanceof Error ? error.message : String(error) };
  }
}
