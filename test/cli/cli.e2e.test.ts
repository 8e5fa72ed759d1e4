/** End-to-end tests of the built CLI: exit codes, output streams, interruption and result files. */

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { forgetfulConfig, tinyConfig } from '../../cli/testing/tiny-config.ts';
import { program, run, start } from '../testing/program.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-e2e-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** A single flaw, and short runs. */
const builtIn = ['run', 'lock/starvation', '--seeds', '3', '--seed', '0x5eed1a7e'];

/** For the tests in which the pattern does not matter. */
const quick = ['run', 'a/p0', '--seed', '0x5eed1a7e', '--config', 'forgetful.mjs'];
writeFileSync(join(folder, 'forgetful.mjs'), forgetfulConfig);
writeFileSync(join(folder, 'tiny.mjs'), tinyConfig());

/** Needs root, and is not permitted in every container. The mount is private to the process. */
const mayMount = spawnSync('unshare', ['--mount', 'true']).status === 0;
if (!mayMount) console.log('skipped: the full-disk test (mounting is not permitted)');

describe('run', () => {
  it('prints the seed first and the report path last, and exits with 0 if everything passes', async () => {
    const { code, out } = await run(quick, folder);
    const lines = out.trimEnd().split('\n');
    expect(lines[0]).toContain('base seed 0x5eed1a7e');
    expect(out).toMatch(/✓ a\/p0 +PASS \(reproduced\)/);
    const report = /^report {2}(.+index\.html)$/.exec(lines.at(-1) ?? '')?.[1];
    expect(report).toBeDefined();
    expect(readFileSync(report as string, 'utf8')).toContain('a/p0');
    expect(code).toBe(0);
  });

  it('--json prints only JSON to standard output', async () => {
    const { code, out } = await run([...quick, '--json'], folder);
    const document = JSON.parse(out) as { baseSeed: number; findings: { outcome: string }[]; reports: string[] };
    expect(document).toMatchObject({ baseSeed: 0x5eed1a7e, interrupted: false });
    expect(document.findings.map(({ outcome }) => outcome)).toEqual(['PASS']);
    for (const path of document.reports) expect(existsSync(path)).toBe(true);
    expect(code).toBe(0);
  });

  it('prints no colors to a pipe unless FORCE_COLOR is set', { tags: 'release' }, async () => {
    const words = [...quick, '--reporter', 'line'];
    const color = '\u001b[';
    expect((await run(words, folder)).out).not.toContain(color);
    expect((await run(words, folder, { FORCE_COLOR: '1' })).out).toContain(color);
  });

  it('exits with 0 for the fixed variant alone and for the buggy variant alone', { tags: 'release' }, async () => {
    for (const variant of ['fixed', 'buggy']) {
      expect({ variant, code: (await run([...quick, '--variant', variant], folder)).code }).toEqual({
        variant,
        code: 0,
      });
    }
  });

  it('exits with 1 if a flaw is not reproduced', async () => {
    const words = ['run', 'mine/bad', '--variant', 'both', '--config', 'tiny.mjs'];
    const { code, out } = await run(words, folder);
    expect(out).toContain('FAIL (not reproduced)');
    expect(out).toContain('pitchpole replay mine/bad');
    expect(code).toBe(1);
  });

  it('writes a JUnit report on request', async () => {
    const { out } = await run([...quick, '--json', '--reporter', 'junit'], folder);
    const [path] = (JSON.parse(out) as { reports: string[] }).reports;
    expect(readFileSync(path as string, 'utf8')).toMatch(/<testcase classname="a" name="a\/p0"/);
  });
});

describe('an interruption', () => {
  it.each([
    ['SIGINT', 130],
    ['SIGTERM', 143],
  ] as const)('by %s writes the report and exits with %i', async (signal, expected) => {
    const { child, ended, waitForOutput: said } = start(['run', 'consensus', '--seeds', '100000'], folder);
    await said('base seed');
    child.kill(signal);
    const { code, out, err } = await ended;
    expect(err).toContain('again to stop at once');
    expect(out).toContain('interrupted');
    const report =
      out
        .trimEnd()
        .split('\n')
        .at(-1)
        ?.replace(/^report {2}/, '') ?? '';
    expect(existsSync(report)).toBe(true);
    expect(code).toBe(expected);
  });

  it('by a closed terminal writes the report', async () => {
    const out = join(folder, 'closed');
    const {
      child,
      ended,
      waitForOutput: said,
    } = start(['run', 'consensus', '--seeds', '100000', '--results', out], folder);
    await said('base seed');
    // The kernel sends the signal first. The next test covers a broken pipe without a signal.
    child.kill('SIGHUP');
    child.kill('SIGHUP');
    child.stdout?.destroy();
    child.stderr?.destroy();
    expect((await ended).code).toBe(129);
    expect(existsSync(join(out, 'index.html'))).toBe(true);
  });

  it('by a broken pipe writes the report', { tags: 'release' }, async () => {
    const out = join(folder, 'unread');
    // The first pattern finishes long before the others, and printing its result detects the broken pipe.
    const words = ['run', 'lock/starvation', 'consensus', '--seeds', '40', '--results', out];
    const { child, ended, waitForOutput: said } = start(words, folder);
    await said('base seed');
    child.stdout?.destroy();
    child.stderr?.destroy();
    expect((await ended).code).toBe(141);
    expect(existsSync(join(out, 'index.html'))).toBe(true);
  });

  it.skipIf(!mayMount)('by a full disk writes a report of the results so far', async () => {
    const disk = join(folder, 'disk');
    mkdirSync(disk);
    const command = [
      `mount -t tmpfs -o size=9m tmpfs ${disk}`,
      `${process.execPath} ${program} run consensus --seeds 1 --results ${disk}/results`,
      `code=$?; ls ${disk}/results; exit $code`,
    ].join('; ');
    const { status, stdout, stderr } = spawnSync('unshare', ['--mount', 'sh', '-c', command], { encoding: 'utf8' });
    expect(stderr).toContain('was full before the suite was done');
    expect(stdout.split('\n')).toEqual(expect.arrayContaining(['index.html', 'result.json']));
    expect(status).toBe(69);
  });

  it('by two signals at once, as from `timeout`, still writes the report', async () => {
    const { child, ended, waitForOutput: said } = start(['run', 'consensus', '--seeds', '100000'], folder);
    await said('base seed');
    // Two equal signals could arrive as one.
    child.kill('SIGINT');
    child.kill('SIGTERM');
    expect((await ended).out).toContain('index.html');
  });

  it('by a second signal exits immediately', async () => {
    const { child, ended, waitForOutput: said } = start(['run', 'consensus', '--seeds', '100000'], folder);
    await said('base seed');
    child.kill('SIGINT');
    await said('again to stop at once');
    // A signal that follows at once counts as the same one.
    const impatience = setInterval(() => child.kill('SIGINT'), 20);
    expect((await ended.finally(() => clearInterval(impatience))).code).toBe(130);
  });
});

describe('a closed output pipe', () => {
  const exitCodeOf = async (words: readonly string[]) => {
    const { child, ended } = start(words, folder);
    child.stdout?.destroy();
    return (await ended).code;
  };

  it('keeps the exit code of `check`', async () => {
    const history = (read: number) => `{:process 0 :type :invoke :f :write :value 1}
{:process 0 :type :ok :f :write :value 1}
{:process 0 :type :invoke :f :read :value nil}
{:process 0 :type :ok :f :read :value ${read}}
`;
    writeFileSync(join(folder, 'good.edn'), history(1));
    writeFileSync(join(folder, 'bad.edn'), history(2));
    expect(await exitCodeOf(['check', 'good.edn'])).toBe(0);
    expect(await exitCodeOf(['check', 'good.edn', 'bad.edn'])).toBe(1);
  });

  it.each([[[]], [['--json']]])('does not make a failing `run` %j exit with 0', async (flags) => {
    const failing = ['run', 'consensus/unsynced-log', '--seeds', '1', '--duration', '500ms', '-j', '1', ...flags];
    expect([1, 141]).toContain(await exitCodeOf(failing));
  });

  it('does not make `list` fail', async () => {
    expect(await exitCodeOf(['list'])).toBe(0);
  });
});

describe('replay', () => {
  const words = ['replay', 'consensus/split-brain', '--flaw', 'stale-read', '--seed', '0x5eed1a7e'];

  /** Returns the history file. */
  async function replayInto(out: string): Promise<string> {
    const { code, out: json } = await run([...words, '--out', out, '--json'], folder);
    expect(code).toBe(0);
    const { file, valid, digest } = JSON.parse(json) as { file: string; valid: string; digest: string };
    expect(valid).toBe('invalid');
    expect(digest).toMatch(/^[0-9a-f]{64}$/);
    return file;
  }

  let file: string;
  beforeAll(async () => {
    file = await replayInto('one');
  });

  it('gives the same history, byte for byte, twice', async () => {
    expect(readFileSync(await replayInto('two'), 'utf8')).toBe(readFileSync(file, 'utf8'));
  });

  it('writes a history that `check` reads, even if it is truncated', { tags: 'release' }, async () => {
    expect(await run(['check', file], folder)).toMatchObject({ code: 1, out: expect.stringMatching(/^invalid/) });
    const text = readFileSync(file, 'utf8');
    const torn = join(folder, 'torn.jsonl');
    writeFileSync(torn, text.slice(0, Math.floor(text.length / 3)));
    const short = await run(['check', torn], folder);
    expect(short.out).toMatch(/^(valid|invalid|unknown)/);
    expect(short.err).toContain('torn');
    writeFileSync(torn, text.replace('"t":"invoke"', '"t":"invake"'));
    const malformed = await run(['check', torn], folder);
    expect(malformed.code).toBe(64);
    expect(malformed.out).toMatch(/^unreadable/);
  });

  it('passes for the fixed variant on the same seed', { tags: 'release' }, async () => {
    expect(await run([...words, '--variant', 'fixed'], folder)).toMatchObject({
      code: 0,
      out: expect.stringContaining('valid'),
    });
  });
});

describe('report', () => {
  it('regenerates the same page from a stored run', async () => {
    const { out } = await run([...builtIn, '-j', '0', '--out', 'again', '--json'], folder);
    const { id } = JSON.parse(out) as { id: string };
    const page = join(folder, 'again', id, 'lock-starvation.html');
    const before = readFileSync(page, 'utf8');
    rmSync(page);
    const again = await run(['report', id, '--out', 'again'], folder);
    expect(again).toMatchObject({ code: 0, out: `${join(folder, 'again', id, 'index.html')}\n` });
    expect(readFileSync(page, 'utf8')).toBe(before);
    expect(readdirSync(join(folder, 'again', id))).toContain('junit.xml');
  });
});

describe('errors', () => {
  it.each([
    [['run', 'nothing'], 3],
    [['run', '--seeds', 'x'], 64],
    [['run', '--world', 'moon'], 64],
    [['explain', 'nothing'], 3],
    [['check', 'nothing', '--model', 'nothing'], 64],
    [['report', 'nothing'], 64],
    [['frobnicate'], 64],
  ])('%j: %i, one sentence on standard error, no stack trace', async (words, expected) => {
    const { code, out, err } = await run(words, folder);
    expect({ code, out }).toEqual({ code: expected, out: '' });
    expect(err).toMatch(/^pitchpole: .+\n$/);
  });

  it('without Docker: 69, and a hint', async () => {
    const environment = { DOCKER_HOST: 'unix:///nowhere/docker.sock' };
    const { code, out, err } = await run(['run', 'consensus', '-w', 'docker'], folder, environment);
    expect({ code, out }).toEqual({ code: 69, out: '' });
    expect(err).toMatch(/^pitchpole: Cannot connect to the Docker engine .*pitchpole doctor.*\n$/);
    expect((await run(['doctor'], folder, environment)).code).toBe(69);
  });
});
