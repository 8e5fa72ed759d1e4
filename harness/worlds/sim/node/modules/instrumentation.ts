/** `node:async_hooks` and `node:diagnostics_channel`, whose real registries are shared by the whole thread. */
import asyncHooks, { type HookCallbacks } from 'node:async_hooks';
import diagnostics, { type Channel, type ChannelListener } from 'node:diagnostics_channel';
import { currentProcess, type Factory } from '../process.ts';
import { copyModule } from '../replace.ts';

export const createAsyncHooks: Factory = (owner) => {
  class AsyncLocalStorage extends asyncHooks.AsyncLocalStorage<unknown> {
    constructor(...parameters: []) {
      super(...parameters);
      // Node keeps an enabled storage for ever, and copies its value to every new promise.
      owner.onDispose(() => this.disable());
    }
  }
  const createHook = (callbacks: HookCallbacks): asyncHooks.AsyncHook => {
    const own: Record<string, unknown> = {};
    for (const name of ['init', 'before', 'after', 'promiseResolve'] as const) {
      const callback = callbacks[name] as ((...parameters: unknown[]) => void) | undefined;
      if (callback === undefined) continue;
      own[name] = (...parameters: unknown[]) => currentProcess() === owner && callback.apply(hook, parameters);
    }
    // `destroy` is left out, because it depends on garbage collection.
    const hook = asyncHooks.createHook(own);
    owner.onDispose(() => hook.disable());
    return hook;
  };
  return copyModule(asyncHooks, { AsyncLocalStorage, createHook });
};

const tracingEvents = ['start', 'end', 'asyncStart', 'asyncEnd', 'error'];

/** The channels are the process's own, so they do not carry the messages of Node's built-in modules. */
export const createDiagnosticsChannel: Factory = () => {
  const channels = new Map<string | symbol, Channel>();
  const channel = (name: string | symbol): Channel => {
    // The constructor would replace the thread's channel of that name.
    const found = channels.get(name) ?? Object.assign(Object.create(diagnostics.Channel.prototype), { name });
    channels.set(name, found);
    return found;
  };
  const tracingChannels = (name: string) =>
    Object.fromEntries(tracingEvents.map((event) => [event, channel(`tracing:${name}:${event}`)]));
  return copyModule(diagnostics, {
    channel,
    hasSubscribers: (name: string) => channel(name).hasSubscribers,
    subscribe: (name: string, listener: ChannelListener) => channel(name).subscribe(listener),
    unsubscribe: (name: string, listener: ChannelListener) => channel(name).unsubscribe(listener),
    tracingChannel: (given: unknown) =>
      diagnostics.tracingChannel((typeof given === 'string' ? tracingChannels(given) : given) as string),
  });
};
