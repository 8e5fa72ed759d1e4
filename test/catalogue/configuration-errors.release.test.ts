/** An adaptation must not repair a line that the server refuses, and the validation must not refuse a line that is right. */
import { describe, expect, test } from 'vitest';
import '../../targets/catalogue.ts';
import { folderWith, runConfiguration } from '../../targets/systems/testing/run-configuration.ts';
import { productionFiles } from '../testing/production-files.ts';

async function startOf(system: string, file: string, text: string) {
  const { report } = await runConfiguration(
    folderWith({ [file]: text }),
    `${system}/config-start`,
    '--system-config',
    file,
  );
  return report.start;
}

describe.each(productionFiles)('$system with $file', ({ system, file, text, mistakes }) => {
  test('serves although the container lacks its hosts and paths, and names its version', async () => {
    const start = await startOf(system, file, text);
    expect(start, start.message).toMatchObject({ outcome: 'serves' });
    expect(start.server).toMatch(new RegExp(`^${system}d? \\d+\\.\\d+`, 'i'));
  });

  test.each(mistakes)('is refused if `%s` becomes `%s`', async (right, wrong) => {
    expect(await startOf(system, file, text.replace(right, wrong))).toMatchObject({ outcome: 'refused' });
  });
});

test('a proxy without a listener is reported without waiting for it, unless it has an error', async () => {
  expect(await startOf('haproxy', 'haproxy.cfg', 'global\n  maxconn 200\n')).toMatchObject({
    outcome: 'never-serves',
    message: 'the configuration listens on no TCP port',
  });
  expect(await startOf('haproxy', 'haproxy.cfg', 'global\n  maxcon 200\n')).toMatchObject({
    outcome: 'refused',
    line: 2,
  });
});
