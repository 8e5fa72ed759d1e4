/** The histories of a stored search are checked and replayed as they were. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { RunResult } from '#harness/core/model/finding';
import type { History } from '#harness/core/model/types';
import { readHistory } from '#harness/histories/history-file';
import { kernelBuild } from '#harness/worlds/sim/linux/link/addon';
import { lacksLinux } from '#harness/worlds/sim/linux/testing/cases';
import { lacksServers } from '#harness/worlds/sim/lockstep/testing/available';
import { findCompiler } from '#harness/worlds/sim/native/compile';
import { run } from '../../testing/program.ts';
import { restoreSearch, type StoredSearch, storedRun, storedSearches } from './stored.ts';

/** The others have the tag `release`. */
const sample = [
  'node shrunk.0x00000004-1',
  'node-long fixed.0x00000021',
  'linux-long fixed.0x00000001',
  'sql shrunk.0x00000002-1',
];

const isMissing = {
  node: false,
  linux: lacksLinux('the stored searches of a Linux program'),
  sql: lacksServers('the stored searches of PostgreSQL'),
};

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-searches-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

beforeAll(() => {
  cpSync(new URL('../project', import.meta.url), folder, { recursive: true });
  if (isMissing.linux) return;
  mkdirSync(join(folder, 'app'));
  const words = ['-w', '-static', '-pthread', '-o', 'app/registers', 'registers.c'];
  execFileSync(findCompiler(kernelBuild), words, { cwd: folder });
});

for (const search of storedSearches) {
  describe.skipIf(isMissing[search.kind])(`the stored search ${search.record}`, () => {
    const restored = restoreSearch(search, folder);

    for (const [name, anomalies] of Object.entries(search.histories)) {
      const tags = sample.includes(`${search.record} ${name}`) ? [] : ['release'];

      it(`replays ${name} as it was`, { tags }, async () => {
        const before = storedRun(restored, name);
        const { code, out, err } = await pitchpole('replay', before.file, search);
        expect(code, err).toBe(anomalies.length === 0 ? 0 : 1);
        const now = JSON.parse(out) as RunResult & { readonly file: string };
        expect([now.valid, now.anomalies]).toEqual([
          before.valid,
          expect.arrayContaining(before.anomalies.filter(isCertain)),
        ]);
        const [stored, replayed] = [readHistory(before.file).history, readHistory(now.file).history];
        expect(crashesAtSites(replayed)).toEqual(crashesAtSites(stored));
        if (isSameHost(search, stored, replayed))
          expect([now.hash, now.anomalies]).toEqual([before.hash, before.anomalies]);
      });

      it(`keeps the verdict of ${name}`, { tags: ['release'] }, async () => {
        const { code, out, err } = await pitchpole('check', storedRun(restored, name).file, search);
        expect(code, err).toBe(anomalies.length === 0 ? 0 : 1);
        for (const anomaly of anomalies) expect(out).toContain(`"${anomaly}"`);
      });
    }
  });
}

describe.skipIf(isMissing.linux)('a stored failure of a Linux program', () => {
  const search = storedSearches.find(({ record }) => record === 'linux') as StoredSearch;
  const { file } = storedRun(restoreSearch(search, join(folder, 'edited')), 'shrunk.0x00000004-1');
  let plain: { readonly file: string; readonly hash: string };
  beforeAll(async () => {
    plain = JSON.parse((await pitchpole('replay', file, search)).out);
  });

  /** Another seed or service stands in for a correction of the simulator. The programs are those of this host. */
  async function replayWith(edit: (header: string) => string): ReturnType<typeof run> {
    const [header = '', ...lines] = readFileSync(file, 'utf8').split('\n');
    const edited = { ...JSON.parse(edit(header)), linux: readHistory(plain.file).history.header.linux };
    writeFileSync(`${file}.edited`, [JSON.stringify(edited), ...lines].join('\n'));
    return pitchpole('replay', `${file}.edited`, search);
  }

  it('that now takes another course fails if it recurs on a later seed', { tags: ['release'] }, async () => {
    const { code, out, err } = await replayWith((header) => header.replace(/"seed":\d+/, '"seed":1'));
    expect(err).toMatch(/made more like Linux.*Trying its steps on up to 20 more seeds/s);
    expect([code, JSON.parse(out).anomalies]).toEqual([1, expect.arrayContaining(['stale-read'])]);
  });

  it('is inconclusive if it does not', async () => {
    const { code, out } = await replayWith((header) => header.replaceAll('unsynced', 'synced'));
    expect([code, JSON.parse(out).doubts]).toEqual([2, [expect.stringContaining('did not recur')]]);
  });

  it('shows the system calls of a node, without any change to the run', async () => {
    const logged = await pitchpole('replay', file, search, '--log-calls', 'n1');
    expect(logged.err).toMatch(/openat\(AT_FDCWD, "\/data\/.*\) = \d/);
    expect(JSON.parse(logged.out).hash).toBe(plain.hash);
    const refused = await pitchpole('replay', file, search, '--log-calls', 'n9');
    expect([refused.code, refused.err]).toEqual([64, expect.stringContaining('Use one of n1.')]);
  });
});

function pitchpole(command: string, file: string, { kind }: StoredSearch, ...flags: string[]): ReturnType<typeof run> {
  const variables = { PITCHPOLE_OFFLINE: '1', PITCHPOLE_EMPTY_ROOT: 'pitchpole-test/absent' };
  return run([command, file, '--config', `${kind}.config.ts`, '--json', ...flags], folder, variables);
}

/** Whether a later read happens to show the loss in this way too depends on the timing, and so on the build of PostgreSQL. */
const isCertain = (anomaly: string): boolean => anomaly !== 'incompatible-order';

/** How nodes were crashed at their sites. Unlike the times, that does not depend on the host. */
const crashesAtSites = ({ faults }: History): Set<unknown> =>
  new Set(faults.filter(({ nemesis }) => nemesis === 'crash-point').map(({ options }) => options.by));

/** A history identifies the build of a Linux program and the CPU features, but not the build of PostgreSQL. */
const isSameHost = ({ kind }: StoredSearch, stored: History, replayed: History): boolean =>
  kind !== 'sql' && JSON.stringify(stored.header.linux) === JSON.stringify(replayed.header.linux);
