/** Ends TLS for the stubs, and notices a client that does not trust them. Its failed calls would look like a bug in the application. */
import type { Duplex } from 'node:stream';
import { createSecureContext, TLSSocket } from 'node:tls';
import type { NodeId } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';
import type { Certificates } from './certificates.ts';
import { authorityFile } from './trust.ts';

/** Node.js sends no alert, but only closes the connection. So does a client that is killed, though not this often in a row. */
const maxUnusedConnections = 3;

/** Returns a function that decrypts a connection and passes it to `serve`. */
export function createTls({ cert, key }: Certificates, fail: (error: HarnessError) => void) {
  const secureContext = createSecureContext({ cert, key });
  /** By caller and host. */
  const links = new Map<string, { unused: number; isUsed: boolean }>();
  return (stream: Duplex, from: NodeId, serve: (plain: Duplex) => void): void => {
    let [host, isNewSession] = ['a stub', false];
    const linkOf = () => {
      const link = links.get(`${from} ${host}`) ?? { unused: 0, isUsed: false };
      links.set(`${from} ${host}`, link);
      return link;
    };
    const socket = new TLSSocket(stream, {
      isServer: true,
      secureContext,
      ALPNProtocols: ['http/1.1'],
      SNICallback(name, done) {
        host = `the stub for \`${name}\``;
        isNewSession = true;
        done(null, secureContext);
      },
    });
    const reject = (what: string): void => {
      const hint = `If its client has its own list of authorities, as the JVM and some SDKs do, add ${authorityFile} to that list.`;
      fail(new HarnessError({ code: 'bad-usage', message: `${from} ${what}.`, hint }));
    };
    serve(socket);
    // Only after `serve`: the HTTP parser reads past the listeners that it finds.
    socket.once('data', () => {
      linkOf().isUsed = true;
    });
    socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => {
      if (/ALERT_(UNKNOWN_CA|BAD_CERTIFICATE|CERTIFICATE_UNKNOWN)/.test(code))
        reject(`rejected the certificate of ${host}`);
    });
    socket.once('close', () => {
      const link = linkOf();
      // A client resumes a session only if it has accepted the certificate.
      if (link.isUsed || !isNewSession || ++link.unused < maxUnusedConnections) return;
      reject(`closed ${link.unused} TLS connections to ${host} without sending a request`);
    });
  };
}
