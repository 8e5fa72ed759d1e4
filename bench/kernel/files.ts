/**
 * The files on which the outside tests run in both places. They come from Debian and the Go toolchain, and stay in the
 * cache.
 */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { connectEngine } from '../../harness/worlds/docker/engine/engine.ts';
import { targetImage } from '../../harness/worlds/docker/images/images.ts';
import { cachedFolder } from '../../harness/worlds/sim/native/cache.ts';
import { goSuites } from './suites.ts';

export interface Files {
  readonly image: string;
  /** It is mounted at `mountPoint`. */
  readonly folder: string;
}

export const mountPoint = '/tests';
export const dataFolder = '/data';
export const environment = {
  PATH: '/usr/sbin:/usr/bin:/sbin:/bin',
  HOME: '/root',
  LANG: 'C.UTF-8',
  TMPDIR: dataFolder,
  GOROOT: mountPoint,
};
export const driver = ['/usr/bin/python3.11', `${mountPoint}/driver.py`];

const recipe = {
  name: 'kernel-tests',
  packages: ['python3.11', 'libpython3.11-testsuite', 'netbase', 'tzdata'],
  // Some test files have wrong syntax on purpose.
  prepare: 'python3.11 -m compileall -qq /usr/lib/python3.11 || true',
};

/** The tests read their package's folder, shared data and the time zones. */
const goFolders = [...goSuites.map((suite) => `src/${suite}`), 'src/testdata', 'lib/time'];

export async function prepareFiles(): Promise<Files> {
  const image = await targetImage(recipe, { engine: connectEngine(), progress: console.error });
  const [goRoot = '', version] = (await execa('go', ['env', 'GOROOT', 'GOVERSION'], { lines: true })).stdout;
  const script = readFileSync(new URL('./driver.py', import.meta.url), 'utf8');
  const folder = await cachedFolder('kernel-tests', [version, goFolders, script], async (draft) => {
    writeFileSync(join(draft, 'driver.py'), script);
    for (const path of goFolders) cpSync(join(goRoot, path), join(draft, path), { recursive: true, dereference: true });
    for (const suite of goSuites) {
      console.error(`building the tests of ${suite}`);
      const env = { CGO_ENABLED: '0', GOTOOLCHAIN: 'local' };
      await execa('go', ['test', '-c', '-o', join(draft, 'bin', `${suite}.test`), suite], { cwd: draft, env });
    }
  });
  return { image, folder };
}
