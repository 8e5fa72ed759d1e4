/** The machine's own PostgreSQL, set up as the official image is. */
import { loadNative } from './native.ts';
import { postgresConfig, toArguments } from './postgres-config.ts';
import { postgresSetup } from './postgres-setup.ts';
import { isAcceptingConnections, postgresTemplate } from './postgres-template.ts';
import { findPostgres, versionDifferences } from './requirements.ts';
import { serverFolder } from './server-process.ts';
import { createServerProgram } from './server-program.ts';
import type { ServerOptions, ServerProgram } from './types.ts';

/** Call it once per node and run. The slow preparation is cached. */
export async function postgresProgram(options: ServerOptions = {}): Promise<ServerProgram> {
  const native = await loadNative();
  const binary = findPostgres(options.version);
  const config = postgresConfig(options, binary.major);
  const setup = postgresSetup(options);
  return createServerProgram({
    description: `PostgreSQL ${binary.version}`,
    native,
    args: [binary.path, '-D', serverFolder, ...toArguments(config.settings)],
    env: config.env,
    hangTimeout: options.hangTimeout,
    template: await postgresTemplate({ binary, library: native.setupLibrary, config, setup }),
    files: config.files,
    differences: [
      ...versionDifferences(binary, 'PostgreSQL', options.version),
      ...config.differences,
      ...setup.differences,
    ],
    isServing: isAcceptingConnections,
  });
}
