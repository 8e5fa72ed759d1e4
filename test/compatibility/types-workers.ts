/** Every type that earlier releases exported from `pitchpole/porcupine-ts/workers`. The type check fails if one is missing. */
export type { Answer, ModelReference, Task, WorkerHandle, WorkerOptions } from 'pitchpole/porcupine-ts/workers';
