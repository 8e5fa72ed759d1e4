import { expect, it } from 'vitest';
import { defineService } from '../../api/index.ts';
import { resolveSettings } from './options.ts';
import { ignoredSettings, warnOfIgnored, worldSubject } from './refuse.ts';

const asFlag = resolveSettings({ keepCluster: true }, {}, {});
const inConfig = resolveSettings({}, {}, { keepCluster: true });

it.each([
  [['sim'], asFlag, ['--keep-cluster has no effect with `-w sim`. Remove it.\n']],
  [['sim'], inConfig, []],
  [['sim', 'docker'], asFlag, []],
] as const)('warns only of a flag that nothing uses (case %#)', (worlds, settings, expected) => {
  const lines: string[] = [];
  const stderr = {
    live: false,
    columns: 80,
    colors: 0 as const,
    now: () => 0,
    write: (line: string) => lines.push(line),
  };
  warnOfIgnored({ stderr }, worlds.map(worldSubject), settings);
  expect(lines).toEqual(expected);
});

it.each([
  [3, ['variant']],
  [
    ['api', 'db'],
    ['variant', 'nodes'],
  ],
])('a service with the nodes %j ignores %j', (nodes, expected) => {
  const target = defineService({
    name: 'shop',
    nodes,
    container: () => ({ image: 'shop', ports: [80] }),
    suite: 'npm test',
  });
  const { settings } = resolveSettings({ nodes: '7', variant: 'buggy' }, {}, {});
  expect(target.patterns.map((pattern) => ignoredSettings({ target, pattern }, settings))).toContainEqual(expected);
});
