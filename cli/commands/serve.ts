/** `pitchpole serve`: past runs in a browser, and what goes on just now; until Ctrl-C. Prints the address. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { resolve } from 'node:path';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { readSuite } from '../../harness/histories/store.ts';
import { createRunServer } from '../../reports/server/server.ts';
import type { Context } from '../context.ts';
import { openProject } from '../lookup.ts';
import { settle } from '../options/options.ts';
import * as read from '../options/values.ts';

interface Flags {
  readonly out?: string;
  readonly config?: string;
  readonly host?: string;
  readonly port?: string;
}

const loopback = '127.0.0.1';
const usualPort = '4747';

export async function serve(context: Context, { out, config, host = loopback, port }: Flags): Promise<number> {
  const number = read.wholeNumber(0, 65_535)(port ?? usualPort, '--port');
  const project = await openProject(context.folder, config);
  const { settings } = settle({ out }, context.variables, { ...project.config });
  const isOpen = ![loopback, 'localhost', '::1'].includes(host);
  const server = createRunServer({
    root: resolve(context.folder, settings.out),
    readSuite: (folder) => readSuite(folder, 'findings'),
    // Who opens it to others does not know by which name they call this machine.
    host: isOpen ? '*' : host,
  });
  try {
    server.listen(number, host);
    await once(server, 'listening');
  } catch (cause) {
    throw refusal(cause as NodeJS.ErrnoException, host, number);
  }
  const { port: taken } = server.address() as AddressInfo;
  if (isOpen) context.stderr.write('Everybody who can reach this address can read the runs.\n');
  context.stdout.write(`http://${host.includes(':') ? `[${host}]` : host}:${taken}/\n`);
  if (!context.signal.aborted) await once(context.signal, 'abort');
  server.close();
  server.closeAllConnections();
  return 0;
}

const refusal = (cause: NodeJS.ErrnoException, host: string, port: number): HarnessError =>
  cause.code === 'EADDRINUSE'
    ? new HarnessError({
        code: 'missing',
        message: `Port ${port} is in use.`,
        hint: 'Give another one with --port; 0 takes one that is free.',
        cause,
      })
    : new HarnessError({
        code: 'missing',
        message: `Nothing can listen at \`${host}\`, port ${port}: ${cause.message}.`,
        hint: 'Leave --host out to serve this machine alone, or give an address of it.',
        cause,
      });
