/** Modules through the built command line. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { moduleTemplates } from '../../cli/scaffold/modules.ts';
import { linkPackage, replaceIn, useProject } from '../docs/guides/project.ts';
import { program, root } from '../testing/program.ts';

const project = useProject(linkPackage);

function folderWith(name: string, files: Readonly<Record<string, string>> = {}) {
  const cwd = join(project(), name);
  mkdirSync(cwd);
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text);
  }
  const node = (file: string, line: string) => {
    const options = { cwd, env: { ...process.env, NO_COLOR: '1' }, encoding: 'utf8' } as const;
    const { status, stdout, stderr } = spawnSync(process.execPath, [file, ...line.split(' ')], options);
    return { status, text: stdout + stderr };
  };
  function pitchpole(line: string, exit: number): string {
    const { status, text } = node(program, line);
    expect(status, text).toBe(exit);
    return text;
  }
  return { cwd, node, pitchpole };
}

const configOf = (fields: string): string => `import * as p from 'pitchpole';
export default { builtIn: false, targets: [p.defineService({ name: 'mine', module: 'lib/a.ts', ${fields} })] };`;

const run = 'run --seed 1 --seeds 1 -j 0';

const bugs: Readonly<Record<string, readonly [from: string, to: string]>> = {
  'rate-limit': ['15 * 60_000', '60_000'],
  retry: ['attempt === 3', 'attempt === 4'],
  'circuit-breaker': ['failures >= 5', 'failures >= 2'],
  bulkhead: ['.finally(', '.then('],
  cache: [' && Date.now() < entry.expiresAt', ''],
  lock: ['if (leases.get(name)?.owner === owner) ', ''],
  batch: ['items.splice(0)', 'items.splice(0).slice(0, 2)'],
  'fan-out': ['=== tasks.length', '> 0'],
};

test.each([...moduleTemplates.keys()])('what `new` writes for %s passes, and fails with a bug', (mechanism) => {
  const { cwd, node, pitchpole } = folderWith(mechanism);
  pitchpole(`new mine --implements ${mechanism}`, 0);
  const flags = '--noEmit --strict --skipLibCheck --module nodenext mine.pitchpole.ts pitchpole.config.ts';
  expect(node(join(root, 'node_modules/typescript/bin/tsc'), flags)).toEqual({ status: 0, text: '' });
  pitchpole(run, 0);
  replaceIn(join(cwd, 'mine.pitchpole.ts'), ...(bugs[mechanism] as [string, string]));
  pitchpole(run, 1);
  expect(readdirSync(cwd).sort()).toEqual(['.pitchpole', 'mine.pitchpole.ts', 'pitchpole.config.ts']);
});

test('a failure replays, and no secret gets into the results', () => {
  const secret = 'tangerine-walrus-47';
  const { cwd, pitchpole } = folderWith('secret', {
    'lib/.env': `API_TOKEN=${secret}`,
    'lib/a.ts': `import { readFileSync } from 'node:fs';
const own = readFileSync(new URL('.env', import.meta.url), 'utf8').split('=')[1];
console.log('using', own);
export const call = ({ key, dependency }) =>
  dependency([key, own]).catch(() => dependency(key)).catch(() => dependency(key)).catch(() => Promise.reject(new Error('with ' + own)));`,
    'pitchpole.config.ts': configOf(
      "stubs: { pay: { as: 'sink' } }, implements: p.retry({ dependency: 'pay', attempts: 2 })",
    ),
  });
  const outputs = [pitchpole(`${run} --scenario each-failure`, 1)];
  outputs.push(pitchpole(String(/npx pitchpole (replay .*)/.exec(outputs.join())?.[1]), 1));
  expect(pitchpole('run -w docker', 3)).toContain('has no containers');
  replaceIn(join(cwd, 'lib/a.ts'), "console.log('using', own)", "throw new Error('with ' + own)");
  outputs.push(pitchpole(run, 64));
  const files = readdirSync(join(cwd, '.pitchpole'), { recursive: true, withFileTypes: true });
  for (const { parentPath, name } of files.filter((file) => file.isFile())) {
    const bytes = readFileSync(join(parentPath, name));
    outputs.push(String(name.endsWith('.gz') ? gunzipSync(bytes) : bytes));
  }
  expect(outputs.join()).toContain('with ***');
  expect(outputs.join().match(new RegExp(`.{0,80}${secret}`))?.[0]).toBeUndefined();
});

test('a hook is exported like an operation', () => {
  const { pitchpole } = folderWith('hook', {
    'lib/a.ts': `export function call({ key, dependencies: [production, shadow] }) {
  shadow(key, { signal: AbortSignal.timeout(1000) }).catch(() => {});
  return production(key);
}
export const divergences = () => 0;`,
    'pitchpole.config.ts': configOf(`stubs: { v2: { as: 'backend' }, v1: { as: 'backend' } },
implements: p.shadow({ production: 'v1', shadow: 'v2', share: 1, addedDelay: '200ms' })`),
  });
  expect(pitchpole(`${run} --grep divergence`, 1)).toMatch(/Missed divergence/);
});
