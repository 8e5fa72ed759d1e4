/** Runs the command line in this process and captures its output. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { reportError } from './output/errors.ts';
import { runProgram } from './program.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-cli-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function type(words: string | readonly string[], variables: Record<string, string> = {}) {
  const written = { out: '', err: '' };
  const screen = (where: 'out' | 'err') => ({
    write(text: string) {
      written[where] += text;
    },
    live: false,
    columns: 100,
    colors: 0 as const,
    now: () => 0,
  });
  const code = await runProgram(typeof words === 'string' ? words.split(' ').filter(Boolean) : words, {
    version: '1.2.3',
    stdout: screen('out'),
    stderr: screen('err'),
    variables,
    folder,
    signal: new AbortController().signal,
  });
  return { code, ...written };
}

describe('the command line', () => {
  it('prints its version', async () => {
    expect(await type('--version')).toEqual({ code: 0, out: 'pitchpole 1.2.3\n', err: '' });
  });

  it('prints help for itself and for each command, with an example under each', async () => {
    expect((await type('--help')).out).toContain('explain');
    for (const command of [
      'run',
      'list',
      'explain',
      'replay',
      'shrink',
      'crash',
      'stability',
      'check',
      'convert',
      'report',
      'images',
      'doctor',
      'in-container',
    ]) {
      const { code, out, err } = await type(`${command} --help`);
      expect({ command, code, err }).toEqual({ command, code: 0, err: '' });
      expect(out).toContain(`$ pitchpole ${command}`);
    }
  });

  it('without a command, prints help to stderr and exits with a usage error', async () => {
    const { code, out, err } = await type('');
    expect({ code, out }).toEqual({ code: 64, out: '' });
    expect(err).toContain('Usage: pitchpole');
  });

  it.each([
    ['rum', 64, 'Unknown command `rum`. Did you mean `run`?'],
    ['run --sed 4', 64, 'Unknown option `--sed`. Did you mean `--seed` or `--set`?'],
    ['run --sede 4', 64, 'Unknown option `--sede`. Did you mean `--seed`?'],
    ['run --seeds', 64, 'argument missing.'],
    ['run --seeds many', 64, '--seeds does not take `many`.'],
    ['run konsensus', 3, 'No target and no pattern is called `konsensus`. Did you mean `consensus`?'],
    ['run npm test', 3, '`pitchpole run -- npm test`'],
    ['run go test', 3, '`pitchpole run -- npm test`'],
    ['run --variant bugy', 64, 'Did you mean `buggy`?'],
    ['run -g nothinglikethis', 3, 'No pattern matches `nothinglikethis`.'],
    ['run etcd', 3, '-w docker'],
    ['run consensus --workload regsiter', 64, 'Did you mean `register`?'],
    ['run consensus --nemesis missing', 64, 'There is no nemesis `missing`.'],
    [
      'run consensus --fault-plan {"nemesis":"kil","lasts":"1s"}',
      64,
      'There is no nemesis `kil`. Did you mean `kill`?',
    ],
    ['run -w process --workload echo --bin cat --nemesis missing', 64, 'There is no nemesis `missing`.'],
    ['explain split-brian', 3, 'There is no pattern, nemesis, workload, checker or anomaly `split-brian`.'],
    ['replay consensus/split-brain', 64, '--seed'],
    ['replay nowhere.jsonl', 64, 'There is no file `nowhere.jsonl`.'],
    ['shrink etcd/stale-read', 3, '`etcd/stale-read` does not run in the simulator'],
    ['replay consensus/split-brain --seed 1 --flaw none', 64, 'has no flaw `none`.'],
    ['crash redis/unsynced-writes', 3, 'pitchpole run redis/unsynced-writes -w docker'],
    ['run --guided -w docker', 64, '--guided is for the simulator'],
    ['check', 64, 'Missing required argument `file`.'],
    ['check nowhere.log --model regster', 64, 'There is no model `regster`. Did you mean `register`?'],
    ['check nowhere.log --format edm', 64, 'There is no format `edm`. Did you mean `edn`?'],
    ['check nowhere.log --consistency serialisable', 64, '`serialisable`. Did you mean `serializable`?'],
    [
      'convert nowhere.log --to edm',
      64,
      '--to does not take `edm`. Did you mean `edn`? It takes one of edn, jsonl, steps.',
    ],
    ['convert nowhere.log --to edn', 64, '`nowhere.log` cannot be read: it does not exist.'],
    ['check nowhere.log --initial {', 64, '--initial does not take `{`.'],
    ['report nowhere', 64, '`nowhere`'],
    ['list --config nowhere.ts', 64, 'There is no config file `nowhere.ts`.'],
  ])('%s: exits with %i and one line that names the value', async (words, expected, sentence) => {
    const { code, out, err } = await type(words);
    expect({ code, out }).toEqual({ code: expected, out: '' });
    expect(err).toContain(sentence);
    expect(err.trimEnd().split('\n')).toHaveLength(1);
    expect(err).not.toMatch(/\n\s+at /);
  });

  it('an option that a nemesis rejects at run time ends the suite with one error and no results folder', async () => {
    const plan = '{"nemesis":"loss","lasts":"1s","options":{"share":7}}';
    const { code, err } = await type(`run consensus --seeds 1 --workers 0 --out refused --fault-plan ${plan}`);
    expect(code).toBe(64);
    expect(err.match(/The nemesis option `share` is 7\. Give a number from 0 to 1/g)).toHaveLength(1);
    expect(readdirSync(join(folder, 'refused'))).toEqual([]);
  });

  it('does not report a full disk as a bug', () => {
    let written = '';
    const stderr = {
      write: (text: string) => (written += text),
      live: false,
      columns: 80,
      colors: 0,
      now: () => 0,
    } as const;
    const error = Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' });
    expect(reportError(error, { stderr, variables: {} })).toBe(69);
    expect(written).toContain('There is no space left on the disk: ENOSPC');
    expect(written).toContain('--results');
  });

  it('shows the stack trace with PITCHPOLE_DEBUG', async () => {
    expect((await type('explain nothing', { PITCHPOLE_DEBUG: '1' })).err).toMatch(/\n\s+at /);
  });

  it('lists and explains every pattern', async () => {
    const { targets, nemeses } = JSON.parse((await type('list --json')).out) as {
      targets: { name: string; patterns: { id: string }[] }[];
      nemeses: { name: string }[];
    };
    expect(targets.map(({ name }) => name)).toEqual(expect.arrayContaining(['consensus', 'circuit-breaker', 'etcd']));
    expect(nemeses.length).toBeGreaterThan(5);
    for (const { id } of targets.flatMap(({ patterns }) => patterns)) {
      const { code, out } = await type(`explain ${id}`);
      expect({ id, code }).toEqual({ id, code: 0 });
      expect(out).toMatch(/Symptoms:.*\n/);
      expect(out).toMatch(new RegExp(`pitchpole (replay ${id} --flaw |run ${id}\\b)`));
    }
  });

  it('crash reports the failing operations, with a command that replays one', async () => {
    const { code, out } = await type('crash consensus/unsynced-log --duration 1500ms --points 9 -j 0 --json');
    const { variants } = JSON.parse(out) as {
      variants: { variant: string; failed: number; groups: { operation: string; first: { replay: string } }[] }[];
    };
    const [fixed, buggy] = variants;
    expect([code, fixed?.variant, fixed?.failed, buggy?.variant]).toEqual([0, 'fixed', 0, 'buggy']);
    const group = buggy?.groups.find(({ operation }) => operation === 'append log-*');
    const [words = '', faultPlan = ''] = group?.first.replay.split("'") ?? [];
    const again = await type([...words.trim().split(' ').slice(2), faultPlan]);
    expect(again.out).toMatch(/^invalid: .*(lost-write|forgotten-entry)/m);
  });

  it('skips a limit under a custom fault plan, and says so in `run --verbose` and `check`', {
    tags: 'release',
  }, async () => {
    // On this seed the log of the reference grows to fifteen times what the pattern allows.
    const run =
      'run consensus/log-compaction --fault-plan severe --variant fixed --seeds 1 --seed 2 -j 0 --reporter list';
    const { code, out } = await type(`${run} --verbose --out limits`);
    expect(code).toBe(0);
    const line = /log-growth.*(skipped|not judged)/;
    expect(out).toMatch(line);
    const [id = ''] = readdirSync(join(folder, 'limits'));
    const file = join(folder, 'limits', id, 'consensus-log-compaction.never-compacts.fixed.jsonl');
    const checked = await type(['check', file]);
    expect([checked.code, checked.out]).toEqual([0, expect.stringMatching(line)]);
  });

  it('finds a run in the folder that the config file or the environment names', async () => {
    const file = join(folder, 'elsewhere.config.ts');
    writeFileSync(file, "export default { out: 'elsewhere' };");
    const shrunk = await type('shrink consensus/split-brain --seed 1 --limit 1ms --no-futures --json', {
      PITCHPOLE_OUT: 'elsewhere',
    });
    expect((JSON.parse(shrunk.out) as { file: string }).file).toContain(join(folder, 'elsewhere'));
    const { code, out } = await type(`report --config ${file}`);
    expect([code, out.startsWith(join(folder, 'elsewhere'))]).toEqual([0, true]);
  });

  it('says where every setting came from', async () => {
    const { out } = await type('run --show-config --seeds 9', { PITCHPOLE_WORLD: 'docker' });
    expect(out).toMatch(/^seeds +9 +flag$/m);
    expect(out).toMatch(/^world +docker +environment$/m);
    expect(out).toMatch(/^variant +both +default$/m);
  });

  let files = 0;
  it.each([
    ['export default { nodez: 3 };', 'has an unknown key `nodez`. Did you mean `nodes`?'],
    ['export default 3;', 'does not export a config as its default.'],
    ['export default { targets: [3] };', 'has `targets` that are not a list of named objects.'],
    ["export default { targets: [{ name: 'mine' }] };", 'has a target `mine` without `worlds`.'],
    ['export default {', 'cannot be loaded'],
    ["export default { world: 'moon' };", '`world` in the config file does not take `moon`.'],
  ])('refuses the config file `%s`', async (text, sentence) => {
    const file = join(folder, `bad-${files++}.config.ts`);
    writeFileSync(file, text);
    const { code, err } = await type(`run --config ${file}`);
    expect(code).toBe(64);
    expect(err).toContain(sentence);
  });

  it('refuses a scenario that uses an unknown name, before anything runs', async () => {
    const file = join(folder, 'typo.config.ts');
    writeFileSync(
      file,
      config.replace(
        'patterns: []',
        `patterns: [{ id: 'mine/all', title: 'All', card: {}, worlds: ['sim'],
      flaws: [{ name: 'one', scenario: { workload: 'register', faults: [{ nemesis: 'partitoin', lasts: 1 }] } }] }]`,
      ),
    );
    const { code, err } = await type(`run mine --config ${file}`);
    expect([code, err]).toEqual([64, expect.stringContaining('There is no nemesis `partitoin`. Did you mean')]);
  });

  it('refuses an option that a nemesis does not have', async () => {
    const plan = JSON.stringify([{ nemesis: 'partition', lasts: '1s', options: { shpe: 'bridge' } }]);
    const { code, err } = await type(`run consensus --fault-plan ${plan}`);
    expect([code, err]).toEqual([
      64,
      expect.stringContaining('There is no option of `partition` called `shpe`. Did you mean `shape`?'),
    ]);
  });

  it('reads defaults and targets from a config file in TypeScript', async () => {
    const file = join(folder, 'good.config.ts');
    writeFileSync(file, config);
    expect((await type(`run --show-config --config ${file}`)).out).toMatch(/^seeds +5 +config$/m);
    expect((await type(`list --config ${file}`)).out).toMatch(/^mine {2}/m);
  });
});

const config = `
import type { Target } from 'pitchpole';
const mine: Target = {
  name: 'mine', kind: 'mechanism', worlds: ['sim'], roles: () => ({ n1: 'replica' }), defaultNodes: 1,
  reference: {}, clients: {}, patterns: [],
};
export default { seeds: 5, targets: [mine] };
`;
