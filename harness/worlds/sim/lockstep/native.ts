/** Compiles the C sources in `native/` on first use, and loads the addon. */
import { execFile } from 'node:child_process';
import { chmodSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { errorMessage, HarnessError } from '../../../core/util/errors.ts';
import type { Addon } from './addon.ts';
import { cachedFolder } from './cache.ts';
import { containerOffer, findCompiler, requireGlibc } from './requirements.ts';

export interface Native {
  readonly addon: Addon;
  /** Preloaded into a server that runs in lockstep. */
  readonly serverLibrary: string;
  /** Preloaded into the programs that prepare a database. */
  readonly setupLibrary: string;
}

const sourceRoot = fileURLToPath(new URL('./native', import.meta.url));

/** The source folders of each output file. */
const products = {
  'addon.node': ['addon', 'kernel'],
  'server.so': ['server', 'kernel', 'common'],
  'setup.so': ['setup', 'common'],
};

/** With `_FORTIFY_SOURCE`, which Ubuntu turns on, the headers would define some of the functions that we replace. */
const flags = ['-std=gnu11', '-O2', '-shared', '-fPIC', '-fvisibility=hidden', '-D_GNU_SOURCE', '-U_FORTIFY_SOURCE'];

let native: Promise<Native> | undefined;

export function loadNative(): Promise<Native> {
  native ??= load();
  return native;
}

async function load(): Promise<Native> {
  const glibc = requireGlibc();
  const files = readdirSync(sourceRoot, { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.[ch]$/.test(file))
    .sort();
  const texts = files.map((file) => readFileSync(join(sourceRoot, file), 'utf8'));
  const folder = await cachedFolder('native', [process.arch, glibc, flags, texts], (draft) => compile(files, draft));
  return {
    addon: createRequire(import.meta.url)(join(folder, 'addon.node')) as Addon,
    serverLibrary: join(folder, 'server.so'),
    setupLibrary: join(folder, 'setup.so'),
  };
}

async function compile(files: readonly string[], draft: string): Promise<void> {
  const compiler = findCompiler();
  const builds = Object.entries(products).map(async ([name, folders]) => {
    const sources = files.filter((file) => file.endsWith('.c') && folders.includes(dirname(file)));
    const output = join(draft, name);
    const options = { cwd: sourceRoot, env: { ...process.env, TMPDIR: draft } };
    await promisify(execFile)(compiler, [...flags, '-o', output, ...sources, '-ldl', '-pthread'], options);
    // The servers may run as another user, whatever the umask is.
    chmodSync(output, 0o755);
  });
  const failure = (await Promise.allSettled(builds)).find((result) => result.status === 'rejected');
  if (failure === undefined) return;
  const firstError = /^.*error:.*$/m.exec(errorMessage(failure.reason))?.[0] ?? errorMessage(failure.reason).trim();
  throw new HarnessError({
    code: 'missing',
    message: `${compiler} could not compile the library that runs PostgreSQL and Redis in the simulator: ${firstError}`,
    hint: `Install the C library's headers (\`apt-get install libc6-dev\`), or set CC to another compiler. ${containerOffer}`,
    cause: failure.reason,
  });
}
