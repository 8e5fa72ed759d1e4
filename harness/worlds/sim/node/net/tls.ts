/**
 * TLS without encryption. OpenSSL draws real random numbers and reads the real clock, and both ends of every connection are in the
 * simulator, so they exchange plain bytes. No certificate is checked, but both must expect TLS.
 */
import net from 'node:net';
import tls from 'node:tls';
import type { NodeProcess, Patch } from '../process.ts';
import { nodeError, replaceInProcess } from '../replace.ts';

const substitution = 'TLS was neither encrypted nor verified';

/** The servers that expect TLS, by address and port. */
const secureServers = new Set<string>();
/** The addresses of the clients' process, whose stubs take both kinds of connection. */
const lenientHosts = new Set<string>();

const serverOf = ({ machine }: NodeProcess, { remoteAddress = '', remotePort }: net.Socket): string =>
  `${/^(?:127\.|::1$)/.test(remoteAddress) ? machine.address : remoteAddress}:${remotePort}`;

export const tlsPatch: Patch = () =>
  replaceInProcess(tls, 'connect', (owner, parameters) => {
    const [port, host] = parameters;
    const options: tls.ConnectionOptions & net.TcpNetConnectOpts = Object.assign(
      typeof port === 'object' ? {} : { port, ...(typeof host === 'string' && { host }) },
      ...parameters.filter((each) => typeof each === 'object'),
    );
    if (options.socket)
      owner.refuse('TLS on an open connection', 'Turn off STARTTLS and proxies, or run on containers.');
    owner.machine.substitute(substitution);
    const socket = asSecure(net.connect(options), options);
    const listener = parameters.find((each) => typeof each === 'function');
    if (listener !== undefined) socket.once('secureConnect', listener as () => void);
    return socket.prependOnceListener('connect', () => {
      if (secureServers.has(serverOf(owner, socket)) || lenientHosts.has(socket.remoteAddress ?? ''))
        socket.emit('secureConnect');
      else socket.destroy(nodeError(Error, 'EPROTO', 'write EPROTO: the server does not speak TLS'));
    });
  });

/** A TLS server ends a connection on which plain bytes arrive. */
export function prepareClient(owner: NodeProcess, socket: net.Socket): void {
  if (secureServers.size === 0) return;
  socket.prependOnceListener('connect', () => {
    if ('encrypted' in socket || !secureServers.has(serverOf(owner, socket))) return;
    Object.assign(socket, { _writeGeneric: () => socket.destroy(nodeError(Error, 'ECONNRESET', 'read ECONNRESET')) });
  });
}

function remember(owner: NodeProcess, all: Set<string>, key: string): () => void {
  all.add(key);
  owner.onDispose(() => all.delete(key));
  return () => all.delete(key);
}

/** Makes a TLS server pass its connections on without a handshake. Other servers are left alone. */
export function prepareTlsServer(owner: NodeProcess, server: net.Server): void {
  const handshake = server.listeners('connection').find(({ name }) => name === 'tlsConnectionListener');
  if (owner.launch.entry === undefined) remember(owner, lenientHosts, owner.machine.address);
  if (handshake === undefined) return;
  if (Reflect.get(server, 'requestCert')) {
    owner.refuse('client certificates', 'Turn off `requestCert` for the test, or run on containers.');
  }
  owner.machine.substitute(substitution);
  server
    .prependListener('listening', () => {
      const { port } = server.address() as net.AddressInfo;
      server.once('close', remember(owner, secureServers, `${owner.machine.address}:${port}`));
    })
    .off('connection', handshake as () => void)
    .prependListener('connection', (socket: net.Socket) => server.emit('secureConnection', asSecure(socket, {})));
}

const asSecure = (socket: net.Socket, { servername, ALPNProtocols }: tls.ConnectionOptions): net.Socket =>
  Object.assign(socket, {
    encrypted: true,
    authorized: true,
    authorizationError: null,
    servername: servername ?? false,
    alpnProtocol: Array.isArray(ALPNProtocols) && ALPNProtocols.map(String).includes('http/1.1') && 'http/1.1',
    getProtocol: () => 'TLSv1.3',
    getCipher: () => ({ name: 'TLS_AES_256_GCM_SHA384', standardName: 'TLS_AES_256_GCM_SHA384', version: 'TLSv1.3' }),
    getPeerCertificate: () => ({}),
    getSession: () => undefined,
    isSessionReused: () => false,
    setServername() {},
    disableRenegotiation() {},
  });
