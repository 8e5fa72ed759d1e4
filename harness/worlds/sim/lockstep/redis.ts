/** The machine's own Redis or Valkey, set up as the official images are. */
import { loadNative } from './native.ts';
import { configFileName, redisConfig } from './redis-config.ts';
import { findRedis, versionDifferences } from './requirements.ts';
import { serverFolder } from './server-process.ts';
import { createServerProgram } from './server-program.ts';
import type { ServerOptions, ServerProgram } from './types.ts';

export interface RedisOptions extends ServerOptions {
  /** The server to prefer if both are installed. Default: `redis`. */
  readonly flavor?: 'redis' | 'valkey';
}

/** jemalloc would size itself by the number of CPUs, which shows in `INFO`. A bundled copy reads the variable with a prefix. */
const allocatorOptions = 'narenas:1,background_thread:false';

/** Call it once per node and run. The slow preparation is cached. */
export async function redisProgram(options: RedisOptions = {}): Promise<ServerProgram> {
  const { files, differences } = redisConfig(options);
  const native = await loadNative();
  const product = options.flavor === 'valkey' ? 'Valkey' : 'Redis';
  const binary = findRedis(product, options.version);
  return createServerProgram({
    description: `${binary.product} ${binary.version}`,
    native,
    args: [binary.path, `${serverFolder}/${configFileName}`],
    env: {
      TZ: options.env?.TZ ?? 'UTC',
      MALLOC_CONF: allocatorOptions,
      JE_MALLOC_CONF: allocatorOptions,
      LOCKSTEP_REPORTED_CWD: '/data',
    },
    hangTimeout: options.hangTimeout,
    files,
    differences: [...versionDifferences(binary, product, options.version), ...differences],
  });
}
