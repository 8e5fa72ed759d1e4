/** Files and flags that are refused with one sentence, before anything is started or stored. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
// Loaded here, so that the first test does not spend its time limit on it.
import '../../targets/catalogue.ts';
import { runCli } from '../../cli/testing/run-cli.ts';
import { folderWith } from '../../targets/systems/testing/run-configuration.ts';

const files = {
  'redis.conf': 'appendonly yes\n',
  'empty.conf': '',
  'comments.conf': '# appendonly yes\n\n',
  'postgresql.conf': "listen_addresses = '*'\n",
  'nginx.conf': 'http {\n  include mime.types;\n}\n',
  'including.conf': 'appendonly yes\ninclude /etc/pitchpole-test/local.conf\n',
  'circular.conf': 'include circular.conf\n',
  'device.conf': 'include /dev/null\n',
  'huge.conf': 'save 900 1\n'.repeat(1_000_000),
  'dump.rdb': Uint8Array.of(82, 69, 68, 73, 83, 0, 9),
  'mac.conf': '# durable\rappendonly yes\r',
  'wide.conf': Buffer.from('\uFEFFappendonly yes\r\n', 'utf16le'),
  'conf.d/a.conf': '',
};

it.each([
  ['redis --system-config empty.conf', '`empty.conf` has no settings'],
  ['redis --system-config comments.conf', '`comments.conf` has no settings'],
  ['redis --system-config postgresql.conf', '`postgresql.conf` looks like a configuration of postgres, not of redis.'],
  ['redis --system-config nginx.conf', '`nginx.conf` looks like a configuration of nginx, not of redis.'],
  ['postgres --system-config redis.conf', '`redis.conf` looks like a configuration of redis, not of postgres.'],
  [
    'redis --system-config including.conf',
    'including.conf:2 includes `/etc/pitchpole-test/local.conf`, which does not',
  ],
  ['redis --system-config circular.conf', '`circular.conf` includes itself.'],
  ['redis --system-config device.conf', '`/dev/null` is not a regular file.'],
  ['redis --system-config huge.conf', '`huge.conf` has 11.0 MB'],
  ['redis --system-config dump.rdb', '`dump.rdb` is a binary file'],
  ['redis --system-config mac.conf', 'end with a bare CR'],
  ['redis --system-config wide.conf', '`wide.conf` is encoded in UTF-16'],
  ['redis --system-config conf.d', '`conf.d` is a folder.'],
  ['redis --system-config absent.conf', 'There is no file `absent.conf`.'],
  ['redis --system-config leader=redis.conf', 'no configuration file for the role `leader`'],
  ['redis --system-config redis.conf --system-config redis.conf', 'two files for the role `primary`'],
  ['redis --system-config replica=redis.conf --nodes 1', 'No node of `redis` has the role `replica`'],
  [
    'redis --system-config redis.conf --nodes 6',
    '--nodes 6 does not fit a configuration without `cluster-enabled yes`',
  ],
  ['redis --system-config redis.conf -w sim', 'A configuration is tested in containers'],
  ['redis --system-config redis.conf --duration 5s', '--duration does not apply'],
  ['redis --set port=7000', '--set cannot change `port`'],
  ['redis --set waitsForReplicas=1 --set appendfsync=no', '`waitsForReplicas` does not take `1`'],
  ['redis/config-stale-reads --system-config redis.conf', 'This configuration has no test `redis/config-stale-reads`'],
  ['redis/consistency --system-config redis.conf', '`redis/consistency` runs with its own settings'],
  ['consensus --system-config redis.conf', '`consensus` does not take --system-config.'],
  ['--system-config redis.conf', '--system-config needs exactly one system.'],
])('run %s', async (command, message) => {
  const folder = folderWith(
    Object.fromEntries(Object.entries(files).filter(([name]) => command.includes(name.split('/')[0] ?? ''))),
  );
  const { code, out, err } = await runCli(folder, ['run', ...command.split(' ')]);
  expect({ code, out, err }).toEqual({ code: 64, out: '', err: expect.stringContaining(message) });
  expect(existsSync(join(folder, '.pitchpole'))).toBe(false);
});

it('takes the files of a config file by role', async () => {
  const folder = folderWith({ 'pitchpole.config.mjs': "export default { systemConfig: { replica: 'b.conf' } };" });
  expect((await runCli(folder, ['run', 'redis'])).err).toContain('There is no file `b.conf`.');
});
