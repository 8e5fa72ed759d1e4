// porcupine-ts/workers: parallel checking. It is a separate entry point, so that the main one has no dependency on
// workers.
export { checkInWorkers, type WorkerOptions } from './check.ts';
export type { Answer, ModelReference, Task } from './protocol.ts';
export { threadHandle, type WorkerHandle, webHandle } from './spawn.ts';
