import { expect, test } from 'vitest';
import type { Target } from '../../targets/catalogue/flaws.ts';
import type { Project, SelectedPattern } from '../lookup.ts';
import { resolveSettings } from '../options/options.ts';
import { refuseScenarios } from '../options/validate-options.ts';
import { baselineImages, imageFlags, onImage } from './against.ts';

type Images = Record<string, string>;

/** The containers whose image `--image` changes. */
function changed(nodes: Images, helpers: Images, flag: string): Images {
  const settingOf = (image = '', id = '') => ({ image, ports: [], once: id === 'migrate' });
  const target: Partial<Target> = {
    name: 'shop',
    roles: () => nodes,
    system: {
      container: (id) => settingOf(nodes[id]),
      helpers: () => Object.fromEntries(Object.entries(helpers).map(([id, image]) => [id, settingOf(image, id)])),
    },
  };
  const pattern = { flaws: [], controls: [{ name: 'none', scenario: {} }] };
  const system = onImage([{ target, pattern } as unknown as SelectedPattern], flag)[0]?.target.system;
  const ids = Object.keys(nodes);
  const all = {
    ...Object.fromEntries(ids.map((id) => [id, system?.container(id, ids, {})])),
    ...system?.helpers?.(ids, {}),
  };
  const images = Object.entries(all).map(([id, setting]) => [id, setting?.image ?? ''] as const);
  return Object.fromEntries(images.filter(([id, image]) => image !== { ...nodes, ...helpers }[id]));
}

const nodes = { 'api-1': 'shop/app', 'api-2': 'shop/app', worker: 'shop/app:1.4', db: 'shop/postgres' };
const helpers = { migrate: 'shop/app', cache: 'redis:7' };
const all = (image: string, ...ids: string[]) => Object.fromEntries(ids.map((id) => [id, image]));

test.each([
  ['api=new:1', all('new:1', 'api-1', 'api-2')],
  ['api-2=new:1,migrate=new:1', all('new:1', 'api-2', 'migrate')],
  ['shop/app:rc1', all('shop/app:rc1', 'api-1', 'api-2', 'worker', 'migrate')],
  ['docker.io/library/redis@sha256:ab', { cache: 'docker.io/library/redis@sha256:ab' }],
  ['worker=new:1,shop/app:2', { ...all('shop/app:2', 'api-1', 'api-2', 'migrate'), worker: 'new:1' }],
])('--image %s changes only its services', (flag, expected) => {
  expect(changed(nodes, helpers, flag)).toEqual(expected);
});

test('nodes that share one image take any image, and so do their jobs', () => {
  expect(changed(all('shop/app', 'n1', 'n2'), helpers, 'new:1')).toEqual(all('new:1', 'n1', 'n2', 'migrate'));
});

test('an image that may replace a database is refused, and so is an unknown service', () => {
  const unclear = expect.objectContaining({ code: 'bad-usage', hint: expect.stringContaining('`--image api=') });
  expect(() => changed(nodes, helpers, 'localhost:5000/shop/app:2')).toThrow(unclear);
  expect(() => changed({ api: 'stack:1-api', db: 'stack:1-db' }, {}, 'stack:2-api')).toThrow(unclear);
  expect(() => changed(nodes, helpers, 'wroker=new:1')).toThrow('There is no service `wroker`.');
});

test.each([
  [undefined, 'shop:1', 'shop:1'],
  ['new:2', 'shop:1', 'shop:1'],
  ['api=new:2', 'shop:1', 'api=shop:1'],
  ['api=shop:2,db=postgres:17', 'shop:1', 'db=postgres:17,api=shop:1'],
  ['api=shop:2,worker=shop:2', 'api=shop:1', 'worker=shop:2,api=shop:1'],
  ['shop:2,postgres:17', 'shop:1', 'postgres:17,shop:1'],
])('--image %s --against %s compares with %s', (image, against, baseline) => {
  expect(baselineImages(image, against)).toBe(baseline);
});

test('an upgrade of an unknown service is refused before anything runs', () => {
  const target = { roles: () => nodes, system: { container: () => ({ image: 'shop/app' }) } };
  const scenario = { faults: [{ nemesis: 'upgrade', options: { image: { wroker: 'new:1' } } }] };
  const chosen = { target, pattern: { flaws: [], controls: [{ scenario }] } } as unknown as SelectedPattern;
  const project = { registry: { nemeses: { upgrade: {} } } } as unknown as Project;
  expect(() => refuseScenarios([chosen], project, {} as never)).toThrow(
    '`upgrade` names `wroker`, which is not a node.',
  );
});

test('flags, the environment and the config file give images in the same way', () => {
  const sources: Parameters<typeof resolveSettings>[] = [
    [{ image: ['api=shop:2', 'db=pg:17'] }, {}, {}],
    [{}, { PITCHPOLE_IMAGE: 'api=shop:2,db=pg:17' }, {}],
    [{}, {}, { image: { api: 'shop:2', db: 'pg:17' } }],
  ];
  for (const source of sources) {
    expect(imageFlags(resolveSettings(...source).settings.image).join(' ')).toBe('--image api=shop:2 --image db=pg:17');
  }
  for (const bad of ['api=', '=shop', 'a=b=c', '', 'a b']) {
    expect(() => resolveSettings({ image: ['shop:2', bad] }, {}, {})).toThrow(`--image does not take \`${bad}\`.`);
  }
});

test('a named image is not built, even if the Compose file builds one of that name', () => {
  const container = () => ({ image: 'shop:1', ports: [], build: { context: '.', compose: { image: 'shop:1' } } });
  const target = { name: 'shop', roles: () => ({ api: 'node' }), system: { container } };
  const pattern = { flaws: [], controls: [{ name: 'none', scenario: {} }] };
  const [chosen] = onImage([{ target, pattern } as unknown as SelectedPattern], 'shop:1');
  expect(chosen?.target.system?.container('api', ['api'], {}).build).toEqual({ context: '.' });
});
