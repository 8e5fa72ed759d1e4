/** The histories of a stored search keep their verdicts, and their steps can be played. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readHistory } from '#harness/histories/history-file';
import { kernelBuild } from '#harness/worlds/sim/linux/link/addon';
import { lacksLinux } from '#harness/worlds/sim/linux/testing/cases';
import { lacksServers } from '#harness/worlds/sim/lockstep/testing/available';
import { findCompiler } from '#harness/worlds/sim/native/compile';
import { run } from '../../testing/program.ts';
import { restoreSearch, type StoredSearch, storedRun, storedSearches } from './stored.ts';

/** The others have the tag `release`. */
const sample = [
  '1fec833c-node shrunk.0x00000007-1',
  '902ee51c-linux shrunk.0x00000004-1',
  '902ee51c-sql shrunk.0x00000002-1',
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

      // The replay of a pass tries 20 more seeds, so only one is tested, below.
      if (anomalies.length > 0) {
        it(`fails again in the replay of ${name}`, { tags }, async () => {
          const { code, out, err } = await pitchpole('replay', storedRun(restored, name).file, search);
          expect(code, err).toBe(1);
          expect(JSON.parse(out).anomalies).toEqual(expect.arrayContaining(anomalies.filter(isCertain)));
        });
      }

      it(`keeps the verdict of ${name}`, { tags: ['release'] }, async () => {
        const { code, out, err } = await pitchpole('check', storedRun(restored, name).file, search);
        expect(code, err).toBe(anomalies.length === 0 ? 0 : 1);
        for (const anomaly of anomalies) expect(out).toContain(`"${anomaly}"`);
      });
    }
  });
}

it('a steps file that 1fec833c wrote still fails', async () => {
  const words = ['run', 'lost-write.steps.yaml', '--config', 'node.config.ts', '--seeds', '20', '--json'];
  const { code, out, err } = await run(words, folder);
  expect([code, out], err).toEqual([1, expect.stringContaining('"lost-write"')]);
});

describe.skipIf(isMissing.linux)('a stored failure of a Linux program', () => {
  const search = storedSearches.find(({ record }) => record === '902ee51c-linux') as StoredSearch;
  const { file } = storedRun(restoreSearch(search, join(folder, 'edited')), 'shrunk.0x00000004-1');
  let plain: { readonly file: string; readonly hash: string };
  beforeAll(async () => {
    plain = JSON.parse((await pitchpole('replay', file, search)).out);
  });

  /** Another seed or service stands in for a change of the simulator. The programs are those of this host. */
  async function replayWith(edit: (header: string) => string): ReturnType<typeof run> {
    const [header = '', ...lines] = readFileSync(file, 'utf8').split('\n');
    const edited = { ...JSON.parse(edit(header)), linux: readHistory(plain.file).history.header.linux };
    writeFileSync(`${file}.edited`, [JSON.stringify(edited), ...lines].join('\n'));
    return pitchpole('replay', `${file}.edited`, search);
  }

  it('that now takes another course fails if it recurs on a later seed', { tags: ['release'] }, async () => {
    const { code, out, err } = await replayWith((header) => header.replace(/"seed":\d+/, '"seed":1'));
    expect(err).toMatch(/cannot repeat it exactly.*Trying its steps on up to 20 more seeds/s);
    expect([code, JSON.parse(out).anomalies]).toEqual([1, expect.arrayContaining(['stale-read'])]);
  });

  it('is inconclusive if it does not', async () => {
    const { code, out } = await replayWith((header) => header.replaceAll('unsynced', 'synced'));
    expect([code, JSON.parse(out).doubts]).toEqual([2, [expect.stringContaining('another release stored this run')]]);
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
  const variables = { PITCHPOLE_OFFLINE: '1', PITCHPOLE_EMPTY_ROOT: 'pitchpole-test/absent,postgres:15' };
  return run([command, file, '--config', `${kind}.config.ts`, '--json', ...flags], folder, variables);
}

/** Whether a later read happens to show the loss in this way too depends on the timing, and so on the build of PostgreSQL. */
const isCertain = (anomaly: string): boolean => anomaly !== 'incompatible-order';
