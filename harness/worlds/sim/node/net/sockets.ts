/**
 * Gives the real `net.Socket` and `net.Server` simulated handles inside a process. Code that imported `node:net`
 * outside the simulator, such as a database driver in the config file, therefore reaches the simulated network too.
 */
import net from 'node:net';
import { currentProcess, type NodeProcess, type Patch } from '../process.ts';
import { replaceMethod, replaceProperty, undoAll } from '../replace.ts';
import { withDefaults } from './connect-defaults.ts';
import { prepareHttpServer } from './http.ts';
import { binding, symbolOf } from './internals.ts';
import { ListenerHandle } from './listener-handle.ts';
import { TcpHandle } from './tcp-handle.ts';
import { type IdleTimer, startIdleTimer } from './timers.ts';
import { prepareClient, prepareTlsServer } from './tls.ts';

interface Socket extends net.Socket {
  _handle: { close(): void } | null;
  _peername: unknown;
  timeout: number;
  _onTimeout(): void;
}

interface Server extends net.Server {
  _handle: unknown;
  _listen2(address: string | null, port: number, family: number, backlog?: number, fd?: number): void;
}

const socketPrototype = net.Socket.prototype as Socket;
const longestTimeout = 2 ** 31 - 1;

const refuseUnixSocket = (owner: NodeProcess, path: unknown): never =>
  owner.refuse(`the Unix socket ${path}`, 'Use a host name and a TCP port.');

/** The options of `connect(port, host)`, `connect(path)` or `connect(options)`. `net.connect` wraps them in an array. */
function connectOptions([first]: readonly unknown[]): { readonly path?: unknown } {
  if (Array.isArray(first)) return connectOptions(first);
  if (typeof first === 'string' && Number.isNaN(Number(first))) return { path: first };
  return typeof first === 'object' && first !== null ? first : {};
}

export const connectPatch: Patch = () => {
  const replaceHandle = symbolOf(socketPrototype, 'kReinitializeHandle');
  const methods = socketPrototype as unknown as Record<symbol, (this: Socket, handle: Socket['_handle']) => void>;
  const { TCP } = binding('tcp_wrap');
  const isTcp = (handle: object): boolean =>
    handle instanceof TcpHandle || Object.prototype.isPrototypeOf.call(TCP.prototype, handle);
  return undoAll([
    // `resetAndDestroy` checks the class of the handle.
    replaceProperty(TCP, Symbol.hasInstance, { value: isTcp }),
    // Node.js makes a new native handle for each further address of a host.
    replaceMethod(
      methods,
      replaceHandle,
      (original) =>
        function (this: Socket, handle) {
          const owner = currentProcess();
          if (owner === undefined) return original?.call(this, handle);
          handle?.close();
          original?.call(this, new TcpHandle(owner));
        },
    ),
    replaceMethod(
      socketPrototype,
      'connect',
      (original) =>
        function (this: Socket, ...parameters: unknown[]) {
          const owner = currentProcess();
          const connect = (): Socket => Reflect.apply(original, this, parameters);
          if (owner === undefined) return connect();
          const { path } = connectOptions(parameters);
          if (path) refuseUnixSocket(owner, path);
          prepareClient(owner, this);
          if (this.destroyed || !this._handle) {
            this._peername = null;
            methods[replaceHandle]?.call(this, null);
          }
          return withDefaults(owner, connect);
        },
    ),
  ]);
};

/** Node.js keeps a socket's idle timer under this key, and refreshes whatever it finds there. */
const idleTimerKey = symbolOf(new net.Socket(), 'timeout');

function cancelIdleTimer(socket: Socket): void {
  (Reflect.get(socket, idleTimerKey) as Partial<IdleTimer> | null)?.cancel?.();
}

export const idleTimeoutPatch: Patch = () =>
  undoAll([
    replaceMethod(
      socketPrototype,
      'setTimeout',
      (original) =>
        function (this: Socket, milliseconds, listener) {
          const owner = currentProcess();
          const isValid = Number.isFinite(milliseconds) && milliseconds >= 0;
          if (owner === undefined || !isValid || this.destroyed)
            return original.call(this, milliseconds, listener) as Socket;
          cancelIdleTimer(this);
          const limit = Math.min(Math.max(1, Math.trunc(milliseconds)), longestTimeout) * 1e6;
          const timer = milliseconds > 0 ? startIdleTimer(owner, limit, () => this._onTimeout()) : null;
          this.timeout = milliseconds;
          Reflect.set(this, idleTimerKey, timer);
          if (listener === undefined) return this;
          return timer === null ? this.off('timeout', listener) : this.once('timeout', listener);
        },
    ),
    replaceMethod(
      socketPrototype,
      '_destroy',
      (original) =>
        function (this: Socket, error, done) {
          cancelIdleTimer(this);
          original.call(this, error, done);
        },
    ),
  ]);

export const listenPatch: Patch = () =>
  replaceMethod(
    net.Server.prototype as Server,
    '_listen2',
    (original) =>
      function (this: Server, ...parameters) {
        const owner = currentProcess();
        if (owner === undefined) return original.apply(this, parameters);
        const [address, port, family, backlog, fd] = parameters;
        if (fd !== undefined || this._handle)
          owner.refuse('server.listen on an existing handle', 'Listen on a TCP port.');
        if (port === -1) refuseUnixSocket(owner, address);
        prepareTlsServer(owner, this);
        prepareHttpServer(owner, this);
        // Without an address, Node.js listens on `::`, which also accepts IPv4.
        const at = { address: address ?? '::', port };
        this._handle = new ListenerHandle(owner, at);
        original.call(this, at.address, port, family, backlog);
      },
  );
