/** Runs the benchmark `bench/<name>.ts`: `npm run bench -- <name> [options]`. Without a name, it prints what each one measures. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { buildSync } from 'esbuild';

const names = readdirSync('bench').flatMap((file) => /^(?!main\.)(.*)\.ts$/.exec(file)?.slice(1) ?? []);
const [name = '', ...options] = process.argv.slice(2);

if (names.includes(name)) {
  // Ctrl-C also reaches the benchmark, which may need time to clean up.
  process.on('SIGINT', () => {});
  process.exitCode = spawnSync(process.execPath, [...programOf(name), ...options], { stdio: 'inherit' }).status ?? 1;
} else {
  for (const each of names) console.log(`${each}\n${headerOf(each)}`);
  console.log('A benchmark exits with code 1 if a result is wrong. A missed speed goal is only printed.');
  if (name !== '') {
    console.error(`There is no benchmark \`${name}\`. Choose from: ${names.join(', ')}.`);
    process.exitCode = 64;
  }
}

function programOf(benchmark: string): string[] {
  const source = `bench/${benchmark}.ts`;
  if (benchmark !== 'contracts') return ['--import', import.meta.resolve('tsx'), source];
  // `tsx` sets the name of every closure that it creates, which slows the simulator by a third.
  const outfile = `.pitchpole/bench/${benchmark}.mjs`;
  buildSync({ entryPoints: [source], outfile, bundle: true, packages: 'external', platform: 'node', format: 'esm' });
  return [outfile];
}

function headerOf(benchmark: string): string {
  const [, comment = ''] = /^\/\*\*\n(.*?) \*\//s.exec(readFileSync(`bench/${benchmark}.ts`, 'utf8')) ?? [];
  return comment.replace(/^ \*/gm, '   ');
}
