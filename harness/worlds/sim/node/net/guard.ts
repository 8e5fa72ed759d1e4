/**
 * Keeps a simulated process off the real network. The other patches redirect every public route, so the guard on the
 * native classes refuses only what remains: private APIs, and connections that were opened outside the simulator.
 */
import http2 from 'node:http2';
import tls from 'node:tls';
import { currentProcess, type NodeProcess, type Patch } from '../process.ts';
import { replaceMethod, replaceProperty, undoAll } from '../replace.ts';
import { binding } from './internals.ts';
import { redirect } from './redirect.ts';

interface TlsSocket extends tls.TLSSocket {
  _wrapHandle(socket: object | null | undefined, ...rest: unknown[]): unknown;
}

const opening = ['bind', 'bind6', 'connect', 'connect6', 'listen', 'send', 'send6'];
const writing = [
  'writeBuffer',
  'writev',
  'writeUtf8String',
  'writeLatin1String',
  'writeAsciiString',
  'writeUcs2String',
];

function refuseAll(holder: object, names: readonly string[], what: string, advice: string): () => void {
  const refuse = (owner: NodeProcess): never => owner.refuse(what, advice);
  return undoAll(names.filter((name) => name in holder).map((name) => redirect(holder, name, refuse)));
}

/**
 * A reference to `dns.promises.lookup` that was taken before the simulation leads to a native function that cannot be
 * replaced. The last thing that Node.js does before it calls that function is to set `reject` on the request.
 */
const refuseLookups = (request: object): (() => void) =>
  replaceProperty(request, 'reject', {
    set(this: object, value: unknown) {
      currentProcess()?.refuse('a real DNS lookup', 'Call it as `dns.promises.lookup(…)`, or use `dns.lookup`.');
      Object.defineProperty(this, 'reject', { value });
    },
  });

export const realNetworkGuard: Patch = () => {
  const { TCP } = binding('tcp_wrap');
  const advice = 'Open the connection with node:net or node:dgram while the simulation runs.';
  return undoAll([
    refuseAll(TCP.prototype, [...opening, ...writing, 'open'], 'a real TCP socket', advice),
    refuseAll(binding('udp_wrap').UDP.prototype, [...opening, 'open'], 'a real UDP socket', advice),
    refuseAll(binding('pipe_wrap').Pipe.prototype, opening, 'a real Unix socket', advice),
    refuseLookups(binding('cares_wrap').GetAddrInfoReqWrap.prototype),
    refuseLookups(binding('cares_wrap').GetNameInfoReqWrap.prototype),
  ]);
};

/** Refuses the uses of OpenSSL that `tls.ts` does not replace, and nghttp2, which writes from the real event loop. */
export const encryptionGuard: Patch = () => {
  const withoutTls = 'Open the connection with `tls.connect`, or run on containers.';
  return undoAll([
    replaceMethod(
      tls.TLSSocket.prototype as TlsSocket,
      '_wrapHandle',
      (original) =>
        function (this: TlsSocket, ...parameters) {
          // Some libraries wrap a plain stream when they load, only to get at this internal class.
          if (parameters[0]?.constructor.name !== 'JSStreamSocket') currentProcess()?.refuse('a TLSSocket', withoutTls);
          return original.apply(this, parameters);
        },
    ),
    refuseAll(tls.TLSSocket.prototype, ['_start'], 'a TLSSocket', withoutTls),
    refuseAll(
      http2,
      ['connect', 'createServer', 'createSecureServer', 'performServerHandshake'],
      'HTTP/2',
      'Use HTTP/1.1, or run this test in containers.',
    ),
  ]);
};
