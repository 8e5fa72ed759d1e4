/** Compiles the simulator's C sources on first use, into the cache. */

import { chmodSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { errorMessage, HarnessError } from '#harness/core/util/errors';
import { cachedFolder } from './cache.ts';
import { onPath } from './on-path.ts';

export interface Build {
  /** Names the folder in the cache. */
  readonly name: string;
  readonly sourceRoot: string;
  /** By the name of the output file. */
  readonly products: Readonly<Record<string, Product>>;
  /** For messages: what needs the build, in the plural, and a sentence that says how to do without. */
  readonly users: string;
  readonly alternative: string;
}

interface Product {
  readonly folders: readonly string[];
  readonly flags: readonly string[];
}

const headers = fileURLToPath(new URL('./include', import.meta.url));

/**
 * `gnu2x` is C23, by the name that GCC 12 in the image of `--in-container` also knows. With `_FORTIFY_SOURCE`, which Ubuntu turns on,
 * the headers would define some of the functions that we replace.
 */
const commonFlags = ['-std=gnu2x', '-O2', '-fvisibility=hidden', '-D_GNU_SOURCE', '-U_FORTIFY_SOURCE'];

/**
 * Returns the folder with the products.
 *
 * @param host whatever else they depend on
 * @throws HarnessError if there is no working compiler
 */
export function compiled(build: Build, host?: string): Promise<string> {
  const texts = sourcesOf(build).map((file) => readFileSync(join(build.sourceRoot, file), 'utf8'));
  const inputs = [process.arch, host, commonFlags, build.products, texts];
  return cachedFolder(build.name, inputs, (draft) => compile(build, draft));
}

export function findCompiler({ users, alternative }: Build): string {
  const { CC } = process.env;
  const [compiler] = (CC ? [CC] : ['cc', 'gcc', 'clang']).flatMap(onPath);
  if (compiler !== undefined) return compiler;
  throw new HarnessError({
    code: 'missing',
    message: `${users} need a C compiler to run in the simulator, and ${CC ? `CC=${CC} was not found` : 'none is on PATH'}.`,
    hint: `Install one with \`apt-get install gcc libc6-dev\`. ${alternative}`,
  });
}

/** The sources and headers, relative to the root. */
export const sourcesOf = ({ sourceRoot }: Build): string[] =>
  readdirSync(sourceRoot, { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.[chS]$/.test(file))
    .sort();

/** The compiler's arguments for one product, without the output file. It must run in the root. */
export function argumentsFor(build: Build, { folders, flags }: Product): string[] {
  const sources = sourcesOf(build).filter((file) => !file.endsWith('.h') && folders.includes(dirname(file)));
  return [...commonFlags, `-I${headers}`, ...sources, ...flags];
}

async function compile(build: Build, draft: string): Promise<void> {
  const compiler = findCompiler(build);
  const jobs = Object.entries(build.products).map(async ([name, product]) => {
    const output = join(draft, name);
    const options = { cwd: build.sourceRoot, env: { TMPDIR: draft } };
    await execa(compiler, ['-o', output, ...argumentsFor(build, product)], options);
    // The servers may run as another user, whatever the umask is.
    chmodSync(output, 0o755);
  });
  const failure = (await Promise.allSettled(jobs)).find((result) => result.status === 'rejected');
  if (failure === undefined) return;
  const firstError = /^.*error:.*$/m.exec(errorMessage(failure.reason))?.[0] ?? errorMessage(failure.reason).trim();
  throw new HarnessError({
    code: 'missing',
    message: `${compiler} could not compile the code that runs ${build.users} in the simulator: ${firstError}`,
    hint: `Install the C library's headers (\`apt-get install libc6-dev\`), or set CC to another compiler. ${build.alternative}`,
    cause: failure.reason,
  });
}
