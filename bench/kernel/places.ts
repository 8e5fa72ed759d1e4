/** Runs the tests of a suite on Linux, or in the simulator. */
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { assert } from '../../harness/core/util/errors.ts';
import { cachedFolder } from '../../harness/worlds/sim/native/cache.ts';
import { dataFolder, driver, environment, type Files, mountPoint } from './files.ts';
import { type Driver, markOf, type Result, runTests } from './results.ts';

const options = { all: true, buffer: false, reject: false, stdin: 'ignore' } as const;

/** Older releases of Docker leave out `::1`, and the tests would then skip IPv6. */
const network = ['--network', 'none', '--sysctl', 'net.ipv6.conf.all.disable_ipv6=0'];

export async function onLinux(files: Files, suite: string): Promise<Result[]> {
  const folder = await cachedFolder('kernel-results', [files, environment, network, suite], async (draft) => {
    const tests: string[] = [];
    const output: string[] = [];
    for await (const line of startContainer(files, [suite]).lines) {
      const { kind, text } = markOf(line);
      if (kind === 'test') tests.push(text);
      else output.push(line);
    }
    assert(tests.length > 0, `${suite} has no tests: ${output.join('\n')}`);
    console.error(`running the ${tests.length} tests of ${suite} on Linux`);
    const results: Result[] = [];
    for await (const result of runTests(tests, (rest) => startContainer(files, [suite, ...rest]))) results.push(result);
    writeFileSync(join(draft, 'results.json'), JSON.stringify(results));
  });
  return JSON.parse(readFileSync(join(folder, 'results.json'), 'utf8')) as Result[];
}

function startContainer({ image, folder }: Files, words: readonly string[]): Driver {
  const name = `pitchpole-kernel-tests-${randomUUID()}`;
  const settings = [
    ...['--rm', '--init', '--name', name, ...network, '--workdir', dataFolder],
    ...['--volume', `${folder}:${mountPoint}:ro`],
    ...Object.entries(environment).flatMap((pair) => ['--env', pair.join('=')]),
  ];
  return {
    lines: execa('docker', ['run', ...settings, image, ...driver, ...words], options).iterable({ from: 'all' }),
    stop: () => void execa('docker', ['rm', '--force', name], { reject: false }),
  };
}

export function inSimulator(
  { image, folder }: Files,
  suite: string,
  tests: readonly string[],
  seed: string,
): AsyncGenerator<Result> {
  const script = ['--import', import.meta.resolve('tsx'), fileURLToPath(new URL('./simulate.ts', import.meta.url))];
  return runTests(tests, (rest) => {
    const child = execa(process.execPath, [...script, image, folder, seed, suite, ...rest], options);
    return { lines: child.iterable({ from: 'all' }), stop: () => child.kill('SIGKILL') };
  });
}
