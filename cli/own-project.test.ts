/** A project with targets of its own: what runs there, and whether the commands that it is told can be pasted anywhere. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readSuite } from '../harness/histories/store.ts';
import { junitText } from '../reports/junit.ts';
import { typeIn } from './testing/type.ts';

// Spaces and a quote, as folders of people have them.
const folder = mkdtempSync(join(tmpdir(), "pitchpole it's mine-"));
const elsewhere = join(folder, 'somewhere else');
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** A node that holds registers in its memory, and answers with what it held first where it is `stale`. */
const config = (more: string): string => `
const node = (_environment, { stale }) => {
  const held = new Map();
  return {
    start() {},
    onMessage() {},
    onRequest({ action, key, input }, reply) {
      const known = held.has(key);
      if (action === 'write' && !(stale && known)) held.set(key, input);
      const swaps = action === 'cas' && (held.get(key) ?? null) === input[0];
      if (swaps) held.set(key, input[1]);
      reply({ value: held.get(key) ?? null, swaps });
    },
    inspect: () => ({}),
  };
};
const register = (door) => ({
  invoke({ action, key, input }, done) {
    door.request(door.node, { action, key, input }, 3e8, (answer) => {
      if (answer.kind !== 'answer') done({ type: 'info', error: answer.reason });
      else if (action === 'cas' && !answer.body.swaps) done({ type: 'fail', error: 'precondition' });
      else done({ type: 'ok', output: action === 'read' ? answer.body.value : null });
    });
  },
  close() {},
});
const scenario = {
  ...{ workload: 'register', concurrency: 3, rate: 50, duration: 2e9, settle: 1e8, observeEvery: 1e9 },
  ...{ faults: [], checkers: [] },
};
const flaw = {
  ...{ name: 'my own flaw', about: 'it forgets', switches: { stale: true }, expect: ['nonlinearizable', 'stale-read'] },
  scenario,
};
const pattern = {
  ...{ id: 'mine/forgets', title: 'It forgets', card: { section: 'Mine', symptoms: 'Old values.' }, worlds: ['sim'] },
  flaws: [flaw],
};
const mine = {
  ...{ name: 'mine', kind: 'mechanism', worlds: ['sim'], roles: () => ({ n1: 'only' }), defaultNodes: 1 },
  ...{ reference: { stale: false }, node, clients: { register }, patterns: [pattern] },
};
export default { targets: [mine], ${more} };
`;

beforeAll(() => {
  mkdirSync(elsewhere);
  writeFileSync(join(folder, 'pitchpole.config.ts'), config("out: 'results', duration: '3s'"));
  writeFileSync(join(folder, 'only.config.ts'), config('builtIn: false'));
});

const type = (words: readonly string[], where = folder) => typeIn(where, words);

/** As a shell reads it, in another folder. */
function paste(command: string) {
  const words = execFileSync('sh', ['-c', `printf '%s\\n' ${command}`], { encoding: 'utf8' })
    .split('\n')
    .slice(0, -1);
  expect(words.splice(0, 2)).toEqual(['npx', 'pitchpole']);
  return type(words, elsewhere);
}

it('the replay command of a run works in another folder, with all that was changed for the run', async () => {
  const plan = JSON.stringify([{ nemesis: 'pause', first: '1s', lasts: '500ms' }]);
  const run = ['run', 'mine', '--seeds', '1', '--seed', '5', '-j', '0', '--fault-plan', plan];
  const { out } = await type([...run, '--json']);
  const { id, findings } = JSON.parse(out) as {
    id: string;
    findings: { replay: string; flaws: { flawed: { file: string } }[] }[];
  };
  const replay = findings[0]?.replay ?? '';
  expect(replay).toContain('--config');

  const again = await paste(`${replay} --json`);
  const file = join(folder, 'results', id, findings[0]?.flaws[0]?.flawed.file ?? '');
  const header = (path: string) => {
    const { schedule, changed, seed } = JSON.parse(readFileSync(path, 'utf8').split('\n')[0] as string);
    return { schedule, changed, seed };
  };
  expect(header((JSON.parse(again.out) as { file: string }).file)).toEqual(header(file));

  // The same command stands in every report.
  const suite = readSuite(join(folder, 'results', id), 'findings');
  const status = 'not-reproduced' as const;
  const failed = suite.findings.map((finding) => ({
    ...finding,
    status,
    flaws: finding.flaws.map((flaw) => ({ ...flaw, status })),
  }));
  const xml = junitText({ ...suite, findings: failed });
  expect(xml.replaceAll('&apos;', "'").replaceAll('&quot;', '"')).toContain(replay);
});

it('the commands of `explain`, `shrink` and `crash` know the config file too', async () => {
  const explained = await type(['explain', 'mine/forgets', '--config', join(folder, 'only.config.ts')]);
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
