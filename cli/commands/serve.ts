/** `pitchpole serve`: serves past and current runs to a browser until Ctrl-C, and prints the address. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { relative, resolve } from 'node:path';
import type { Context } from '../../controller/context.ts';
import { openProject } from '../../controller/lookup.ts';
import { resolveSettings } from '../../controller/options/options.ts';
import * as read from '../../controller/options/values.ts';
import { withoutOtherShards } from '../../controller/results/reporting.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { findResultsFolders } from '../../reports/server/folders.ts';
import { createRunServer } from '../../reports/server/server.ts';
import { readSuite } from '../../targets/catalogue/read-suite.ts';

interface Flags {
  readonly out?: string;
  readonly results?: string;
  readonly config?: string;
  readonly host?: string;
  readonly port?: string;
}

const loopback = '127.0.0.1';
const defaultPort = '4747';

export async function serve(context: Context, flags: Flags): Promise<number> {
  const { out, results, config, host = loopback, port } = flags;
  const number = read.wholeNumber(0, 65_535)(port ?? defaultPort, '--port');
  const project = await openProject(context.folder, config, []);
  const { settings } = resolveSettings({ out, results }, context.variables, { ...project.config });
  const named = settings.results === undefined ? [] : [resolve(context.folder, settings.results)];
  // Explicit folders replace the search, so that nothing unexpected is served.
  const searched = (): string[] => ((out ?? results) === undefined ? findResultsFolders(context.folder) : []);
  const isPublic = ![loopback, 'localhost', '::1'].includes(host);
  const server = createRunServer({
    root: resolve(context.folder, settings.out),
    others: () =>
      [...new Set([...named, ...searched()])].map((folder) => ({ folder, name: relative(context.folder, folder) })),
    readSuite: (folder) => withoutOtherShards(readSuite(folder, 'findings')),
    // Remote users may reach this machine under any host name.
    host: isPublic ? '*' : host,
  });
  try {
    server.listen(number, host);
    await once(server, 'listening');
  } catch (cause) {
    throw listenError(cause as NodeJS.ErrnoException, host, number);
  }
  const { port: boundPort } = server.address() as AddressInfo;
  if (isPublic) context.stderr.write('Warning: anyone who can reach this address can read the runs.\n');
  context.stdout.write(`http://${host.includes(':') ? `[${host}]` : host}:${boundPort}/\n`);
  if (!context.signal.aborted) await once(context.signal, 'abort');
  server.close();
  server.closeAllConnections();
  return 0;
}

const listenError = (cause: NodeJS.ErrnoException, host: string, port: number): HarnessError =>
  cause.code === 'EADDRINUSE'
    ? new HarnessError({
        code: 'missing',
        message: `Port ${port} is in use.`,
        hint: 'Choose another with --port, or use `--port 0` for any free port.',
        cause,
      })
    : new HarnessError({
        code: 'missing',
        message: `Cannot listen on \`${host}\`, port ${port}: ${cause.message}.`,
        hint: 'Give an address of this machine, or remove --host to listen on loopback.',
        cause,
      });
