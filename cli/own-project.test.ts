/** A project with its own targets. The commands that pitchpole prints for it must work from any folder. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { junitText } from '../reports/junit.ts';
import { readSuite } from '../targets/catalogue/read-suite.ts';
import { runCli } from './testing/run-cli.ts';

// The folder name has spaces and a quote, which the printed commands must escape.
const folder = mkdtempSync(join(tmpdir(), "pitchpole it's mine-"));
const elsewhere = join(folder, 'somewhere else');
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** A config with a node that keeps registers in memory. With `stale`, it ignores all writes after the first. */
const config = (more: string): string => `
const node = (_environment, { stale }) => {
  const values = new Map();
  return {
    start() {},
    onMessage() {},
    onRequest({ action, key, input }, reply) {
      const known = values.has(key);
      if (action === 'write' && !(stale && known)) values.set(key, input);
      const swaps = action === 'cas' && (values.get(key) ?? null) === input[0];
      if (swaps) values.set(key, input[1]);
      reply({ value: values.get(key) ?? null, swaps });
    },
    inspect: () => ({}),
  };
};
const register = (connection) => ({
  invoke({ action, key, input }, done) {
    connection.request(connection.node, { action, key, input }, 3e8, (answer) => {
      if (answer.kind !== 'answer') done({ type: 'info', error: answer.reason });
      else if (action === 'cas' && !answer.body.swaps) done({ type: 'fail', error: 'precondition' });
      else done({ type: 'ok', output: action === 'read' ? answer.body.value : null });
    });
  },
  close() {},
});
const scenario = {
  workload: 'register', concurrency: 3, rate: 50, duration: 2e9, settle: 1e8, observeEvery: 1e9,
  faults: [], checkers: [],
};
const flaw = {
  name: 'my own flaw', about: 'it forgets', switches: { stale: true }, expect: ['nonlinearizable', 'stale-read'],
  scenario,
};
const pattern = {
  id: 'mine/forgets', title: 'It forgets', card: { section: 'Mine', symptoms: 'Old values.' }, worlds: ['sim'],
  flaws: [flaw],
};
// A system without flaws or a card, whose reference has the bug.
const shop = () => ({
  ...mine, name: 'shop', reference: { stale: true },
  patterns: [{ id: 'shop/load', title: 'Shop', worlds: ['sim'], flaws: [], controls: [{ name: 'load', about: 'load only', scenario }] }],
});
const mine = {
  name: 'mine', kind: 'mechanism', worlds: ['sim'], roles: () => ({ n1: 'only' }), defaultNodes: 1,
  reference: { stale: false }, node, clients: { register }, patterns: [pattern],
};
export default { targets: [mine], ${more} };
`;

beforeAll(() => {
  mkdirSync(elsewhere);
  writeFileSync(join(folder, 'pitchpole.config.ts'), config("out: 'results', duration: '3s'"));
  writeFileSync(join(folder, 'shop.config.ts'), config('targets: [shop()], builtIn: false'));
  writeFileSync(join(folder, 'only.config.ts'), config('builtIn: false'));
});

const type = (words: readonly string[], where = folder) => runCli(where, words);

/** Parses a command as a shell would, and runs it in a copy of the project at another path. */
function paste(command: string) {
  expect(command).not.toContain(tmpdir());
  for (const name of readdirSync(folder).filter((name) => join(folder, name) !== elsewhere)) {
    cpSync(join(folder, name), join(elsewhere, name), { recursive: true });
  }
  const words = execFileSync('sh', ['-c', `printf '%s\\n' ${command}`], { encoding: 'utf8' })
    .split('\n')
    .slice(0, -1);
  expect(words.splice(0, 2)).toEqual(['npx', 'pitchpole']);
  return type(words, elsewhere);
}

it('the replay command of a run works in another checkout, with all its overrides', async () => {
  const plan = JSON.stringify([{ nemesis: 'pause', first: '1s', lasts: '500ms' }]);
  const run = ['run', 'mine', '--seeds', '1', '--seed', '5', '-j', '0', '--fault-plan', plan];
  const { out } = await type([...run, '--json']);
  const { id, findings } = JSON.parse(out) as {
    id: string;
    findings: { replay: string; tests: { buggy: { shown: { file: string } } }[] }[];
  };
  const replay = findings[0]?.replay ?? '';
  expect(replay).toContain('--config');

  const again = await paste(`${replay} --json`);
  const file = join(folder, 'results', id, findings[0]?.tests[0]?.buggy.shown.file ?? '');
  const header = (path: string) => {
    const { schedule, changed, seed } = JSON.parse(readFileSync(path, 'utf8').split('\n')[0] as string);
    return { schedule, changed, seed };
  };
  expect(header((JSON.parse(again.out) as { file: string }).file)).toEqual(header(file));

  // The other reports print the same command.
  const suite = readSuite(join(folder, 'results', id), 'findings');
  const outcome = 'FAIL' as const;
  const failed = suite.findings.map((finding) => ({
    ...finding,
    outcome,
    tests: finding.tests.map((result) => ({ ...result, outcome, failure: 'missed' as const })),
  }));
  const xml = junitText({ ...suite, findings: failed });
  expect(xml.replaceAll('&apos;', "'").replaceAll('&quot;', '"')).toContain(replay);
});

it('the commands of `explain`, `shrink` and `crash` know the config file too', async () => {
  const explained = await type(['explain', 'mine/forgets', '--config', 'only.config.ts']);
  const [see = ''] = /npx pitchpole replay.*/.exec(explained.out) ?? [];
  expect((await paste(see)).code).toBe(0);
  const limits = ['--limit', '1ms', '--no-futures', '--json'];
  const shrunk = JSON.parse((await type(['shrink', 'mine/forgets', ...limits])).out) as { replay: string };
  expect((await paste(shrunk.replay)).code).toBe(0);
});

it('its own patterns come first, and with `builtIn: false` there are no others', async () => {
  const targets = async (...flags: string[]) =>
    (JSON.parse((await type(['list', '--json', ...flags])).out) as { targets: { name: string }[] }).targets;
  const names = (await targets()).map(({ name }) => name);
  expect([names[0], names.length > 3, new Set(names).size]).toEqual(['mine', true, names.length]);
  const only = ['--config', 'only.config.ts'];
  expect((await targets(...only)).map(({ name }) => name)).toEqual(['mine']);
  const { out } = await type(['run', ...only, '--seeds', '1', '-j', '0', '--reporter', 'line']);
  expect(out).toContain('1 pattern ');
  expect((await type(['explain', 'consensus/split-brain', ...only])).code).toBe(3);
});

it('a system without flaws or a card is never called a variant, and its replay needs only a seed', async () => {
  const forbidden = /flaw|variant|\bfixed |buggy|document|specification/i;
  const config = ['--config', 'shop.config.ts'];
  const { code, out } = await type(['run', ...config, '--seeds', '2', '-j', '0']);
  expect([code, out]).toEqual([1, expect.stringContaining('FAIL (violation)')]);
  expect(out).not.toMatch(forbidden);
  const [replay = ''] = /npx pitchpole replay.*/.exec(out) ?? [];
  const again = await paste(replay);
  expect([again.code, again.out]).toEqual([1, expect.stringContaining('FAIL (violation)')]);
  expect(again.out).not.toMatch(forbidden);
  const shrunk = await type(['shrink', 'shop/load', ...config, '--limit', '1ms', '--no-futures']);
  expect([shrunk.code, shrunk.err]).toEqual([0, '']);
  expect(shrunk.out).not.toMatch(forbidden);
});
