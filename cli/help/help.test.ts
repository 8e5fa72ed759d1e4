/** `--help`, `list` and `explain`, as a user sees them. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { formats } from '../../harness/histories/formats/detect.ts';
import { runCli } from '../testing/run-cli.ts';
import { commandGroups } from './commands.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-help-'));
afterAll(() => rmSync(folder, { recursive: true }));

const type = (line: string) => runCli(folder, line.split(' '));
const output = async (line: string): Promise<string> => {
  const { code, out, err } = await type(line);
  expect({ line, code, err }).toEqual({ line, code: 0, err: '' });
  return out;
};
const entries = async (line: string) => JSON.parse(await output(`${line} --json`)) as { name: string; about: string }[];

describe('--help', () => {
  const commands = Object.values(commandGroups).flatMap((group) => Object.entries(group));

  it('groups the commands, and the flags of `run`', async () => {
    expect(await output('--help --all')).toMatch(/^Create and run tests:\n +new .*\n +record .*\n +run /m);
    expect(await output('run --help --all')).toMatch(/^Containers:\n +--image /m);
  });

  it.each(['--help', 'help', 'run --help', 'help run'])('`%s` fits on one screen, with both ways in', async (line) => {
    const text = await output(line);
    expect(text).toMatch(/--implements.*--search.*run -- npm test.*--help --all/s);
    expect(text.split('\n').length).toBeLessThanOrEqual(24);
    expect(text.split('\n').filter(({ length }) => length > 80)).toEqual([]);
  });

  it.each([
    ['--help', /^ {2}\w.*/gm],
    ['run --help', /^ {2}-.*? {2}/gm],
  ])('each entry of `%s` is also in the full help', async (line, entry) => {
    const squeezed = (text: string): string => text.replace(/ +/g, ' ');
    const all = squeezed(await output(`${line} --all`));
    expect((await output(line)).match(entry)?.filter((text) => !all.includes(squeezed(text)))).toEqual([]);
  });

  it('says which flags a kind of test refuses', async () => {
    expect(await output('help run --all')).toMatch(/Tests of points.*crash-states.*\n +--concurrency, --duration/);
  });

  it.each(['buggy', 'flawed'])('`--variant %s` selects the buggy variant', async (name) => {
    expect(await output(`run --variant ${name} --show-config`)).toMatch(/^variant +buggy +flag$/m);
  });

  it("shows Maelstrom's flags only for `test`, but `run` still accepts them", async () => {
    expect(await output('test --help')).toContain('--topology');
    expect(await output('run --help --all')).not.toMatch(/--topology|--bin/);
    expect(await output('run --bin cat --topology line --show-config')).toMatch(/^topology +line +flag$/m);
  });

  // `in-container` passes its arguments on to another command.
  const withFlags = commands.filter(([name]) => name !== 'in-container');
  it.each(withFlags)('the examples of `%s` use only flags that it has', (_, { examples, options }) => {
    const known = options.flatMap(({ long, short }) => [long, short]);
    expect(known).toEqual(expect.arrayContaining(examples.join(' ').match(/(?<= )--?[a-z][a-z-]*/g) ?? []));
  });

  it('names every history format', async () => {
    expect((await output('check --help')).split(/[\s,]+/)).toEqual(expect.arrayContaining([...formats]));
  });
});

it('`new --compose` can be repeated', async () => {
  const project = mkdtempSync(join(folder, 'compose-'));
  writeFileSync(join(project, 'a.yaml'), "services: { api: { image: api, ports: ['80'] } }");
  writeFileSync(join(project, 'b.yaml'), 'services: { db: { image: db } }');
  const words = 'new shop --compose a.yaml --compose b.yaml'.split(' ');
  expect((await runCli(project, words)).code).toBe(0);
  expect(readFileSync(join(project, 'pitchpole.config.ts'), 'utf8')).toContain("nodes: ['api', 'db']");
});

describe('list', () => {
  it.each([
    ['targets', 'consensus'],
    ['patterns', 'consensus/split-brain'],
    ['workloads', 'register'],
    ['nemeses', 'kill'],
    ['checkers', 'slo'],
    ['presets', 'severe'],
  ])('%s prints one line for each, and nothing else', async (kind, name) => {
    const lines = (await output(`list ${kind}`)).trimEnd().split('\n');
    expect(lines.map((line) => line.split(' ')[0])).toContain(name);
    expect(lines).toHaveLength((await entries(`list ${kind}`)).length);
    expect(lines.filter((line) => !/^\S+ {2,}\S/.test(line))).toEqual([]);
  });

  it('keeps the checkers as names in the JSON of everything', async () => {
    const all = JSON.parse(await output('list --json')) as { checkers: unknown };
    expect(Object.keys(all)).toEqual(['targets', 'workloads', 'nemeses', 'checkers']);
    expect(all.checkers).toEqual(expect.arrayContaining(['recovery', 'retry/backoff']));
  });

  it('refuses an unknown kind', async () => {
    expect(await type('list checker')).toMatchObject({ code: 64, err: expect.stringContaining('`checkers`?') });
  });
});

describe('explain', () => {
  it('leads to both ways in, without a config file', async () => {
    expect(await output('explain shop/races')).toContain('run -- npm test');
    expect(await output('explain lost-write')).toMatch(/anomaly.*An acknowledged write is never lost/s);
    expect(await output('explain lock')).toContain('--implements lock');
  });

  it.each(['nemeses', 'workloads', 'checkers'])('shows an example for all built-in %s', async (kind) => {
    for (const { name } of await entries(`list ${kind}`)) {
      const text = await output(`explain ${name}`);
      expect(text, name).toMatch(/^(Example|Used by the target .*):\n {2}\S/m);
      expect(text, name).not.toContain('```');
    }
  });

  it('shows each kind that has the name', async () => {
    expect(await output('explain kafka')).toMatch(/^kafka {2}workload\n.*`poll`.*\nkafka {2}checker\n.*`retains`/s);
  });

  it("resolves the bare name of a target's checker", async () => {
    expect(await output('explain bulkhead/pool-size')).toMatch(/^bulkhead\/pool-size {2}checker\n\nChecks /);
  });

  it('names the patterns of a target', async () => {
    expect(await type('explain consensus')).toMatchObject({
      code: 3,
      err: expect.stringContaining('consensus/split-brain'),
    });
  });

  it("describes the config file's definitions in their own words", async () => {
    writeFileSync(
      join(folder, 'own.config.ts'),
      `const scenario = { workload: 'items', faults: [{ nemesis: 'unplug', lasts: 1 }] };
      export default {
        builtIn: false,
        nemeses: [{ name: 'unplug', about: 'pulls the cable', needs: ['cut'], options: ['cable'] }],
        workloads: [{ name: 'items', about: 'fills a cart', effects: { put: 'write' } }],
        targets: [{
          name: 'shop', kind: 'system', worlds: ['docker'], roles: () => ({}), defaultNodes: 1, reference: {}, clients: {},
          patterns: [{ id: 'shop/unplug', title: 'Unplugged', worlds: ['docker'], flaws: [],
            controls: [{ name: 'unplug', about: 'No cable', scenario }] }],
        }],
      };`,
    );
    const explain = (name: string) => output(`explain ${name} --config own.config.ts`);
    expect(await explain('unplug')).toMatch(/pulls the cable.*Options: cable/s);
    // A built-in target has a workload of this name too.
    expect(await explain('items')).toBe('items  workload\n\nfills a cart\n\nActions: put\n');
    const pattern = await explain('shop/unplug');
    expect(pattern).toContain('npx pitchpole run shop/unplug --config own.config.ts -w docker');
    expect(pattern).not.toMatch(/flaw|variant|specification|undefined/i);
  });
});
