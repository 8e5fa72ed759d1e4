/** The generated pages in `docs/reference` match the code, and document exactly the options that the code reads. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { type Kind, readReference } from '../../cli/help/reference.ts';
import type { Workload } from '../../harness/core/model/target.ts';
import type { JsonObject } from '../../harness/core/model/types.ts';
import { nemeses } from '../../nemeses/index.ts';
import { membersOf } from '../../scripts/docs/members.ts';
import { pages } from '../../scripts/docs/pages.ts';
import { fromRoot } from '../../scripts/docs/source.ts';
import { systems } from '../../targets/systems/index.ts';
import { untestedSystems } from '../../targets/systems/untested/index.ts';
import { contracts } from '../../workloads/contracts/index.ts';
import { minorityPromises } from '../../workloads/contracts/parts/minority.ts';
import { diskPromises } from '../../workloads/contracts/parts/promises.ts';
import { workloads } from '../../workloads/index.ts';
import { planOf } from '../../workloads/lib/drive.fixture.ts';

it.each(Object.entries(pages))('%s is up to date (if not, run `npm run docs`)', async (path, generate) => {
  expect(readFileSync(fromRoot(path), 'utf8')).toBe(await generate());
});

it.each([...contracts.values()])('the built types of $mechanism document each promise', ({ mechanism, promises }) => {
  const undocumented = Object.keys(promises.shape).filter((name) => {
    const shared = Object.entries({ 'parts/promises': diskPromises, 'parts/minority': minorityPromises });
    const module = shared.find(([, fields]) => name in fields)?.[0] ?? `${mechanism}/options`;
    return !readFileSync(fromRoot(`dist/workloads/contracts/${module}.d.ts`), 'utf8').includes(`*/\n    ${name}:`);
  });
  expect(undocumented).toEqual([]);
});

it('the index counts the catalogue correctly', () => {
  const isMechanism = (name: string): boolean => existsSync(fromRoot(`targets/mechanisms/${name}/patterns.ts`));
  const mechanisms = readdirSync(fromRoot('targets/mechanisms')).filter(isMechanism);
  const index = readFileSync(fromRoot('docs/README.md'), 'utf8');
  expect(index).toContain(` ${mechanisms.length} [mechanisms]`);
  const tested = Object.keys(systems).filter((name) => !(name in untestedSystems));
  expect(index).toContain(` ${tested.length} [real systems]`);
});

function documentedOptions(kind: Kind, name: string): string[] {
  const [, list = ''] = readReference(kind).get(name)?.split('Options:') ?? [];
  return [...list.matchAll(/^- `(\w+)`/gm)].map(([, option = '']) => option).sort();
}

it.each(Object.values(nemeses))('the nemesis $name documents the options that it accepts', ({ name, options = [] }) => {
  expect(documentedOptions('nemeses', name)).toEqual([...new Set(options)].sort());
});

it.each(Object.values<Workload>(workloads))('the workload $name documents the options that it reads', (workload) => {
  // These two read the option only if the system is still down at the end of a run.
  const accessed = new Set(['echo', 'unique-ids'].includes(workload.name) ? ['convergeWithinMs'] : []);
  const roles = ['caller', 'dependency', 'holder', 'resource', 'producer', 'consumer'];
  // Each distribution has an option of its own.
  for (const distribution of ['zipf', 'hot']) {
    const get = (values: JsonObject, name: string) => {
      accessed.add(name);
      return values[name];
    };
    const options = new Proxy<JsonObject>({ distribution }, { get });
    const plan = planOf(options, { nodes: roles, roles: Object.fromEntries(roles.map((role) => [role, role])) });
    workload.generator(plan);
    workload.final?.(plan);
    workload.checkers(options);
  }
  expect(documentedOptions('workloads', workload.name)).toEqual([...accessed].sort());
});

const referencePage = (name: string): string => readFileSync(fromRoot(`docs/reference/${name}.md`), 'utf8');
const entriesOf = (page: string): string[] => referencePage(page).split(/^### /m).slice(1);

it('the entry of `Service` has every field that `defineService` accepts', () => {
  const source = readFileSync(fromRoot('harness/assembly/keys.ts'), 'utf8');
  const accepted = /const serviceKeys.*?\};/s.exec(source)?.[0].match(/\w+(?=: 0)/g) ?? [];
  const entry = entriesOf('api').find((text) => text.startsWith('`Service`')) ?? '';
  const isListed = (key: string): boolean => new RegExp(`^(  (readonly )?|- From .*\`)${key}\\b`, 'm').test(entry);
  // `composeFile` returns `services`, and `defineService` ignores it.
  expect(accepted.filter((key) => !isListed(key))).toEqual(['services']);
});

const standardTypes =
  /^(PromiseLike|Exclude|NonNullable|Omit|Parameters|Partial|Pick|Readonly(Map|Set)?|Record|Required|RequestInit|TemplateStringsArray)$/;

it.each(['api', 'checkers', 'workloads'])('each entry of %s.md defines or links the types that it names', (page) => {
  // The introduction of the checkers links to these.
  const general = page === 'checkers' ? entriesOf('api').map((entry) => entry.split('`')[1]) : [];
  const unexplained = entriesOf(page).flatMap((entry) => {
    const [text = ''] = entry.split(/^(?:Example:|## )/m);
    const code = (text.match(/^```ts\n.*?^```|^- `\w+` \(`.*?`\)/gms) ?? [])
      .join('\n')
      .replace(/\/\*.*?\*\/|\/\/[^\n]*|'[^'\n]*'/gs, '');
    const typeParameters =
      code.match(/^(?:[a-z ]+ | {2})\w*\??<.*?>(?=\(| =| \{|\s+extends)|\[\w+ in |infer \w+|\(<\w+/gm)?.join() ?? '';
    const isExplained = (name: string): boolean =>
      new RegExp(`^(interface|type|class) ${name}\\b|\\[\`${name}\`\\]\\(`, 'm').test(text) ||
      new RegExp(`([<[]|, |const |infer )${name}\\b`).test(typeParameters);
    return [...new Set(code.match(/(?<![\w}])[A-Z][a-z]\w*/g))]
      .filter(
        (name) => !(name in globalThis || standardTypes.test(name) || general.includes(name) || isExplained(name)),
      )
      .map((name) => `${name} in ${entry.split('\n')[0]}`);
  });
  expect(unexplained).toEqual([]);
});

it('the extractor reads inherited members, and refuses keys that it cannot read', () => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-reference-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = pathToFileURL(join(folder, 'options.ts'));
  writeFileSync(
    join(folder, 'base.ts'),
    "export interface Base {\n  /** It's first; {see b. */\n  readonly a: string;\n  b?: number;\n  c(): () => void;\n}",
  );
  writeFileSync(
    file,
    [
      "import type * as base from './base.ts';",
      "interface Child extends Omit<base.Base, 'b' | 'c'> {\n  /**\n   * Two\n   * lines.\n   */\n  readonly d?: boolean;\n}",
      "type Mixed<T = null> = Partial<Pick<base.Base, 'a' | 'c'>> & {\n  readonly e: {\n    f: T;\n  };\n};",
      'type Computed = Omit<base.Base, keyof Child>;',
    ].join('\n\n'),
  );
  expect(membersOf({ file, name: 'Child' })).toMatchObject([
    { name: 'd', type: 'boolean', isRequired: false, text: 'Two lines.', owner: { name: 'Child' } },
    { name: 'a', type: 'string', isRequired: true, text: "It's first; {see b.", owner: { name: 'Base' } },
  ]);
  expect(membersOf({ file, name: 'Mixed' })).toMatchObject([
    { name: 'a', isRequired: false },
    { name: 'c', isRequired: false },
    { name: 'e', isRequired: true, type: '{ f: T; }' },
  ]);
  expect(() => membersOf({ file, name: 'Computed' })).toThrow('must spell out the keys');
});
