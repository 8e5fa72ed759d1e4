import { expect, it } from 'vitest';
import { selectPatterns } from '../controller/lookup.ts';
import { registryOf } from '../controller/registry.ts';
import { onImage } from '../controller/running/against.ts';
import { hasImageTools } from '../harness/run/uninstalled.ts';
import { referenceOf } from '../harness/worlds/docker/images/images.ts';
import { targets } from '../targets/catalogue.ts';
import { untestedAmong } from './commands/doctor.ts';

const registry = registryOf({});
const chosen = (...filters: string[]) => [
  ...new Set(selectPatterns(registry, filters, undefined).map(({ target }) => target)),
];

it('`systems` selects all tested systems; untested ones run only by name', () => {
  expect(chosen('systems').length).toBeGreaterThanOrEqual(16);
  expect(chosen('systems').filter(({ kind, untested }) => kind !== 'system' || untested !== undefined)).toEqual([]);
  expect(chosen()).not.toContain(targets.cockroachdb);
  expect(chosen('cockroachdb')).toEqual([targets.cockroachdb]);
});

it('doctor lists untested targets without failing', () => {
  expect(untestedAmong(registry, 'cockroachdb')).toMatchObject([
    { never: true, means: expect.stringMatching(/^untested here/) },
  ]);
  expect(untestedAmong(registry, 'etcd')).toEqual([]);
});

it('the pattern titles of untested targets say so', () => {
  const untested = Object.values(registry.targets).filter((target) => target.untested !== undefined);
  const titles = untested.flatMap(({ patterns }) => patterns.map(({ title }) => title));
  expect(titles).toEqual(Array(2).fill(expect.stringContaining('untested')));
});

it('another image replaces a proxy, and not its back-ends', () => {
  const [first] = onImage(selectPatterns(registry, ['nginx'], undefined), 'candidate');
  const nodes = ['n1', 'n2'];
  expect(nodes.map((node) => first?.target.system?.container(node, nodes, {}).image)).toEqual(['candidate', 'backend']);
});

it('an image of Debian packages needs no other package manager', () => {
  expect([targets.etcd, targets.consul, targets.nats].map((target) => hasImageTools(target, '/nowhere'))).toEqual([
    true,
    false,
    false,
  ]);
});

it('an image is rebuilt when its programs or its parent image change', () => {
  const plain = { name: 'a', packages: [] };
  const changes = [
    {},
    { go: ['a@v1'] },
    { conda: ['a=1'] },
    { wheels: ['a==1'] },
    { npm: ['a@1'] },
    { upon: plain },
    { upon: { ...plain, prepare: 'true' } },
  ];
  expect(new Set(changes.map((change) => referenceOf({ ...plain, ...change }))).size).toBe(changes.length);
});

it('packages that need a download run only by name or with `packages`', () => {
  const downloads = Object.values(registry.targets).filter(({ download }) => download !== undefined);
  expect(chosen('packages')).toEqual(downloads);
  expect(downloads.map(({ name }) => name)).toContain('bullmq');
  expect([...chosen(), ...chosen('systems', 'libraries')].filter((target) => downloads.includes(target))).toEqual([]);
});
