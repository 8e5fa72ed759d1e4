import { expect, it } from 'vitest';
import { resolveSettings } from './options.ts';
import { warnOfIgnored, worldSubject } from './refuse.ts';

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
