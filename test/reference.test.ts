/** The generated pages in `docs/reference` match the code, and document exactly the options that the code reads. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { type Kind, readReference } from '../cli/help/reference.ts';
import type { Workload } from '../harness/core/model/target.ts';
import type { JsonObject } from '../harness/core/model/types.ts';
import { nemeses } from '../nemeses/index.ts';
import { pages } from '../scripts/docs/pages.ts';
import { fromRoot, membersOf } from '../scripts/docs/source.ts';
import { systems } from '../targets/systems/index.ts';
import { untestedSystems } from '../targets/systems/untested/index.ts';
import { workloads } from '../workloads/index.ts';
import { planOf } from '../workloads/lib/drive.fixture.ts';

it.each(Object.entries(pages))('%s is up to date (if not, run `npm run docs`)', async (path, generate) => {
  expect(readFileSync(fromRoot(path), 'utf8')).toBe(await generate());
});

it('the README counts the catalogue correctly', () => {
  const isMechanism = (name: string): boolean => existsSync(fromRoot(`targets/mechanisms/${name}/patterns.ts`));
  const mechanisms = readdirSync(fromRoot('targets/mechanisms')).filter(isMechanism);
  const readme = readFileSync(fromRoot('README.md'), 'utf8');
  expect(readme).toContain(` ${mechanisms.length} [mechanisms]`);
  const tested = Object.keys(systems).filter((name) => !(name in untestedSystems));
  expect(readme).toContain(` ${tested.length} [real systems]`);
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

it('the extractor reads inherited members, and refuses a member that it cannot read', () => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-reference-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = pathToFileURL(join(folder, 'options.ts'));
  writeFileSync(
    file,
    [
      'interface Base {\n  /** First. */\n  readonly a: string;\n  readonly b?: number;\n}',
      "export interface Child extends Omit<Base, 'b'> {\n  /**\n   * Two\n   * lines.\n   */\n  readonly c?: boolean;\n}",
      'export interface Nested {\n  readonly d: {\n    e: number;\n  };\n}',
    ].join('\n\n'),
  );
  expect(membersOf({ file, name: 'Child' })).toMatchObject([
    { name: 'c', type: 'boolean', isRequired: false, text: 'Two lines.' },
    { name: 'a', type: 'string', isRequired: true, text: 'First.' },
  ]);
  expect(() => membersOf({ file, name: 'Nested' })).toThrow('spans several lines');
});
