// What runs in each worker: it imports the model that a task names, checks the task's partitions one after the other, and stops
// at the first that has no order. One file for Web Workers and for Node's threads.
import { checkOperations } from '../check.ts';
import { type Answer, type AnyModel, importModel, optionsOf, type Task } from './protocol.ts';
import type { Port, World } from './spawn.ts';

let model: Promise<AnyModel> | undefined; // one for all tasks: a worker serves one check

const thread = (globalThis as World).process?.getBuiltinModule?.('node:worker_threads').parentPort;
const port = thread ?? (globalThis as unknown as Port);
port.addEventListener('message', ({ data }) => void perform(data as Task).then((answer) => port.postMessage(answer)));

async function perform({ model: named, jobs, limits }: Task): Promise<Answer> {
  try {
    model ??= importModel(named);
    const its = await model;
    const results = [];
    for (const { operations, configurations } of jobs) {
      const result = checkOperations(its, operations, optionsOf(limits, configurations));
      results.push(result);
      if (result.verdict === 'invalid') break;
    }
    return { results };
  } catch (error) {
    return { error: error instanceof Error ? error.message : String(error) };
  }
}
