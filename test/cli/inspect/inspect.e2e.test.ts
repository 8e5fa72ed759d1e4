/** `inspect`, `debug` and the stacks of an outage, on a server that keeps a lock. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { lstatSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { kernelBuild } from '#harness/worlds/sim/linux/link/addon';
import { lacksLinux } from '#harness/worlds/sim/linux/testing/cases';
import { findCompiler } from '#harness/worlds/sim/native/compile';
import { hasGdb } from '#harness/worlds/sim/native/gdb';
import { readSuite } from '#targets/catalogue/read-suite';
import { type Ended, run, type Started, start } from '../../testing/program.ts';

/** Longer than the 15 bytes that Linux keeps of a thread's name. */
const secret = 'tok-93f1a7c2e5-8fQ2mZ7x';
const config = `import { defineConfig, defineService, httpClient } from 'pitchpole';
const service = defineService({
  name: 'kv',
  nodes: 1,
  container: () => ({
    image: 'pitchpole-test/absent',
    command: ['/app/server'],
    environment: { API_TOKEN: '${secret}' },
    mounts: [{ from: new URL('./app', import.meta.url), to: '/app' }],
    ports: [8080],
    dataFolder: '/data',
  }),
  clients: {
    register: httpClient({ write: ({ key, input, get }) => get(\`/\${key}/\${input}\`), read: ({ key, get }) => get(\`/\${key}\`) }),
  },
  scenario: { recoverWithin: '2s', rate: 20, duration: '4s', workloadOptions: { casShare: 0 } },
});
export default defineConfig({ targets: [service], builtIn: false, world: 'sim', workers: 0, seeds: 1 });`;

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-inspect-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const temporary = join(folder, 'tmp');
const variables = { PITCHPOLE_OFFLINE: '1', PITCHPOLE_EMPTY_ROOT: 'pitchpole-test/absent', TMPDIR: temporary };
const history = 'results/kv-none.none.run.0x00000001.jsonl';
const read = (...path: string[]): string => readFileSync(join(folder, ...path), 'utf8');
const pitchpole = (...words: string[]): Promise<Ended> => run(words, folder, variables);

function edited(change: (text: string) => string): string {
  writeFileSync(join(folder, 'edited.jsonl'), change(read(history)));
  return 'edited.jsonl';
}

describe.skipIf(lacksLinux('inspect and debug') || !hasGdb())('a server that hangs', { timeout: 120_000 }, () => {
  let failed: Ended;
  beforeAll(async () => {
    for (const name of ['app', 'tmp']) mkdirSync(join(folder, name));
    writeFileSync(join(folder, 'pitchpole.config.ts'), config);
    const words = ['-g', '-static', '-pthread', '-o', 'app/server', join(import.meta.dirname, 'server.c')];
    execFileSync(findCompiler(kernelBuild), words, { cwd: folder });
    failed = await pitchpole('run', 'kv/none', '--results', 'results');
  }, 300_000);

  it('fails with its folded and masked stacks', () => {
    expect(failed.out).toMatch(/n1: \d+ × \*\*\* \[futex\] in apply \(server\.c:\d+\)/);
    expect(failed.out).toContain(`npx pitchpole inspect ${history}`);
    const verdicts = readSuite(join(folder, 'results')).findings[0]?.tests[0]?.shown?.verdicts ?? [];
    const [stacks] = verdicts.flatMap(({ anomalies }) => anomalies.flatMap((one) => one.stacks ?? []));
    expect(stacks?.groups[0]?.count).toBeGreaterThan(1);
    for (const file of readdirSync(join(folder, 'results')))
      expect(read('results', file), file).not.toContain(secret.slice(0, 12));
  });

  it('is inspected at the violation, without any change to the history or any link in the copy', async () => {
    const before = read(history);
    const { code, out, err } = await pitchpole('inspect', history, '--json');
    expect(code, err).toBe(0);
    const { differences, nodes } = JSON.parse(out);
    const [{ data, stacksFile }] = nodes;
    expect([differences, read(history)]).toEqual([[], before]);
    expect(readFileSync(stacksFile, 'utf8')).toMatch(/× \*\*\* \[futex\].*apply/s);
    expect(readFileSync(join(data.folder, 'state/count'), 'utf8')).toBe('5');
    expect(lstatSync(join(data.folder, 'outside')).isFile()).toBe(true);
  });

  it('says that a replay differs, and what to install without gdb', async () => {
    const file = edited((text) => text.replace(/"seed":\d+/, '"seed":2'));
    const bin = join(folder, 'bin');
    mkdirSync(bin);
    // The name of the kernel's cache depends on the compiler.
    execFileSync('sh', ['-c', `ln -s "$(command -v ${findCompiler(kernelBuild)})" ${bin}`]);
    const { code, out, err } = await run(['inspect', file, '--at', 'op6'], folder, { ...variables, PATH: bin });
    expect([code, err]).toEqual([0, expect.stringContaining('This replay differs')]);
    expect(out).toContain('Install gdb');
  });

  it('refuses a history from containers, and an unknown node', { tags: ['release'] }, async () => {
    const file = edited((text) => text.replace('"world":"sim"', '"world":"docker"'));
    const refusals = await Promise.all([pitchpole('inspect', file), pitchpole('debug', history, '--node', 'n9')]);
    expect(refusals.map(({ code, err }) => [code, err])).toEqual([
      [64, expect.stringContaining('-w sim')],
      [64, expect.stringContaining('Use one of n1.')],
    ]);
  });

  async function debugged(): Promise<Started & { scripts: string[]; expectNothingLeft(): Promise<void> }> {
    const started = start(['debug', history, '--node', 'n1', '--at', 'op2'], folder, variables, 'pipe');
    onTestFinished(() => void started.child.kill('SIGKILL'));
    let out = '';
    started.child.stdout?.on('data', (text: string) => {
      out += text;
    });
    await started.waitForOutput('To end');
    await expect.poll(() => out).toContain('To end');
    const { pid } = started.child;
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
    expect(children.length).toBeGreaterThan(1);
    async function expectNothingLeft(): Promise<void> {
      await expect.poll(() => children.filter(isRunning), { timeout: 10_000 }).toEqual([]);
      expect(readdirSync(temporary, { withFileTypes: true }).filter((entry) => entry.isFile())).toEqual([]);
    }
    return { ...started, scripts: out.match(/\/proc\/\S+/g) ?? [], expectNothingLeft };
  }

  it('stops at a breakpoint of gdb, and ends when gdb does', async () => {
    const { scripts, ended, expectNothingLeft } = await debugged();
    const gdb = (script = '', ...commands: string[]): string =>
      execFileSync('gdb', ['-batch', '-x', script, ...commands.flatMap((one) => ['-ex', one])], {
        stdio: 'pipe',
      }).toString();
    expect(gdb(scripts[1], 'thread apply all bt', 'print count')).toMatch(/ serve .* main .*\$1 = [012]\n/s);
    expect(gdb(scripts[0], 'break apply if count == 3', 'continue', 'print count')).toContain('$1 = 3');
    expect((await ended).code).toBe(0);
    await expectNothingLeft();
  });

  const endings = { Enter: 0, SIGINT: null, SIGKILL: null };
  for (const [ending, code] of Object.entries(endings)) {
    const tags = ending === 'SIGINT' ? [] : ['release'];
    it(`ends on ${ending} while gdb waits at a breakpoint`, { tags }, async () => {
      const { scripts, child, ended, expectNothingLeft } = await debugged();
      const commands = ['break apply', 'continue', `shell touch ${ending}`].flatMap((one) => ['-ex', one]);
      const gdb = spawn('gdb', ['-x', scripts[0] ?? '', ...commands], {
        cwd: folder,
        stdio: ['pipe', 'ignore', 'ignore'],
      });
      onTestFinished(() => void gdb.kill('SIGKILL'));
      await expect.poll(() => readdirSync(folder), { timeout: 30_000 }).toContain(ending);
      if (ending === 'Enter') child.stdin?.write('\n');
      else child.kill(ending as NodeJS.Signals);
      expect((await ended).code).toBe(code);
      await expectNothingLeft();
      gdb.stdin.end();
      await once(gdb, 'close');
    });
  }
});

/** A process that has ended stays as a zombie until its debugger or init has noticed. */
function isRunning(pid: string): boolean {
  try {
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
}
