/** Wraps a node and its environment to record each step for a scenario's `rules`. Does not affect the run. */
import type { Disk, Environment, Node } from '../../core/model/node.ts';
import type { Cause, DiskCall, NodeStep } from '../../core/model/rules.ts';
import type { Json, Nanos, NodeId } from '../../core/model/types.ts';

interface Draft extends NodeStep {
  to: Nanos;
  state: Json;
  readonly sent: NodeStep['sent'][number][];
  readonly answers: NodeStep['answers'][number][];
  readonly disk: DiskCall[];
  readonly timers: NodeStep['timers'][number][];
}

export interface StepRecorder {
  watch(environment: Environment, create: (environment: Environment) => Node): Node;
  /** Returns the step that just ended, once. Returns `undefined` if the node was only inspected. */
  take(inspect: () => Json): NodeStep | undefined;
}

export function createStepRecorder(node: NodeId, now: () => Nanos): StepRecorder {
  let step: Draft | undefined;
  const begin = <C extends Cause>(cause: C): C => {
    const from = now();
    step = { node, from, to: from, cause, sent: [], answers: [], disk: [], timers: [], state: null };
    return cause;
  };
  const recordCall = (operation: DiskCall['operation'], file: string): DiskCall => {
    const call = { operation, file };
    step?.disk.push(call);
    return call;
  };
  const synced = (call: DiskCall, done: (error?: Error) => void) => (error?: Error) => {
    begin({ kind: 'sync', call, failed: error !== undefined });
    return done(error);
  };
  const recorded =
    <Rest extends unknown[]>(operation: DiskCall['operation'], act: (file: string, ...rest: Rest) => void) =>
    (file: string, ...rest: Rest): void => {
      act(file, ...rest);
      recordCall(operation, file);
    };
  const watchDisk = (disk: Disk): Disk => ({
    ...disk,
    append: recorded('append', disk.append),
    write: recorded('write', disk.write),
    truncate: recorded('truncate', disk.truncate),
    remove: recorded('remove', disk.remove),
    rename(from, to) {
      disk.rename(from, to);
      recordCall('rename', to);
    },
    sync: (file, done) => disk.sync(file, synced(recordCall('sync', file), done)),
    syncDirectory: (done) => disk.syncDirectory(synced(recordCall('sync-directory', ''), done)),
  });
  const watchEnvironment = ({ disk, network, timers, ...rest }: Environment): Environment => ({
    ...rest,
    disk: watchDisk(disk),
    network: {
      send(to, body) {
        step?.sent.push({ to, body });
        network.send(to, body);
      },
    },
    timers: {
      cancel: timers.cancel,
      set(name, after, handler) {
        step?.timers.push({ name, after });
        timers.set(name, after, () => {
          begin({ kind: 'timer', name });
          return handler();
        });
      },
    },
  });
  const watchNode = (inner: Node): Node => ({
    start() {
      begin({ kind: 'start' });
      return inner.start();
    },
    onMessage(from, body) {
      begin({ kind: 'message', from, body });
      return inner.onMessage(from, body);
    },
    onRequest(requestBody, reply) {
      const request = begin({ kind: 'request', body: requestBody });
      return inner.onRequest(requestBody, (body) => {
        step?.answers.push({ request, body });
        reply(body);
      });
    },
    ...(inner.control && {
      control(body: Json) {
        begin({ kind: 'command', body });
        return inner.control?.(body) ?? null;
      },
    }),
    ...(inner.inspectChanged && { inspectChanged: () => inner.inspectChanged?.() }),
    inspect: () => inner.inspect(),
  });
  return {
    watch(environment, create) {
      // The previous process may have died during a step.
      step = undefined;
      return watchNode(create(watchEnvironment(environment)));
    },
    take(inspect) {
      const ended = step;
      if (ended === undefined) return undefined;
      step = undefined;
      ended.to = now();
      ended.state = inspect();
      return ended;
    },
  };
}
