/** Starts each server with the configuration that the specification prints, and gives the result to `pitchpole claims`. */

import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { runCli } from '../../cli/testing/run-cli.ts';
import type { StartResult } from '../../harness/core/model/configuration-report.ts';
import { type PrintedFile, printedConfigurations, runArguments } from '../../targets/claims/configurations.ts';
import type { EvaluatedClaim } from '../../targets/claims/model.ts';
import { folderWith, runConfiguration } from '../../targets/systems/testing/run-configuration.ts';
import { specification } from '../testing/shared.ts';

const hasSpecification = existsSync(specification);

/** What each server did when it was started directly with the file, without pitchpole. */
const expected: Readonly<Record<string, readonly [StartResult['outcome'], string]>> = {
  'my.cnf': ['serves', ''],
  'replica.cnf': ['refused', "unknown variable 'slave_parallel_type"],
  'postgresql.conf': ['refused', 'unrecognized configuration parameter "wal_keep_segments"'],
  'recovery.conf': ['refused', '"recovery.conf" is not supported'],
  'etcd.conf.yml': ['refused', 'KeyFile and CertFile are not presented'],
  'consul.hcl': ['never-serves', 'retry_join'],
  'memcached.conf': ['refused', 'Cannot set tail_repair_time'],
  'redis.conf': ['refused', 'Bad directive'],
  'haproxy.cfg': ['refused', 'invalid log length'],
  'envoy.yaml': ['refused', 'LOGICAL_DNS clusters must have a single'],
  'nginx.conf': ['refused', 'zone "video_cache" is unknown'],
};

function textOf({ header, lines: [first, last] }: PrintedFile): string {
  const block = readFileSync(specification, 'utf8')
    .split('\n')
    .slice(first - 1, last);
  return `${[...(header === undefined ? [] : [header]), ...block].join('\n')}\n`;
}

const cases = printedConfigurations.map((printed) => [printed.files.at(-1)?.name ?? '', printed] as const);

test.skipIf(!hasSpecification).each(cases)('%s (needs ../shared)', async (name, printed) => {
  const folder = folderWith(Object.fromEntries(printed.files.map((file) => [file.name, textOf(file)])));
  const { report } = await runConfiguration(folder, ...runArguments(printed), '--results', 'printed');
  const [outcome, message = ''] = expected[name] ?? [];
  expect(report.start).toMatchObject({ outcome, message: expect.stringContaining(message) });

  const { out } = await runCli(folder, ['claims', printed.claim, '--with', 'printed', '--json']);
  const [claim] = JSON.parse(out) as readonly EvaluatedClaim[];
  expect(claim).toMatchObject({ status: outcome === 'serves' ? 'confirmed' : 'refuted', basis: 'containers' });
});
