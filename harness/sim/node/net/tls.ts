/**
 * TLS without encryption. OpenSSL draws real random numbers and reads the real clock, and both ends of every connection are in the
 * simulator, so they exchange plain bytes. No certificate is checked.
 */
import net from 'node:net';
import tls from 'node:tls';
import type { NodeProcess, Patch } from '../process.ts';
import { replaceInProcess } from '../replace.ts';

const substitution = 'TLS was neither encrypted nor verified';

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
    return socket.once('connect', () => socket.emit('secureConnect'));
  });

/** Makes a TLS server pass its connections on without a handshake. Other servers are left alone. */
export function prepareTlsServer(owner: NodeProcess, server: net.Server): void {
  const handshake = server.listeners('connection').find(({ name }) => name === 'tlsConnectionListener');
  if (handshake === undefined) return;
  if (Reflect.get(server, 'requestCert')) {
    owner.refuse('client certificates', 'Turn off `requestCert` for the test, or run on containers.');
  }
  owner.machine.substitute(substitution);
  server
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
