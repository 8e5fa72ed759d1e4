/** Real runtimes and a server of several processes in the simulator. Each run is executed twice, and the two must be the same. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { connectEngine } from '#harness/worlds/docker/engine/engine';
import { targetImage } from '#harness/worlds/docker/images/images';
import { lacksLinux } from '#harness/worlds/sim/linux/testing/cases';
import { onPath } from '#harness/worlds/sim/native/on-path';
import { run } from '../../testing/program.ts';
import { sampleOf } from '../../testing/sample.ts';

const builds = {
  'go/power': ['go build -o registers main.go'],
  'java/power': ['jlink --add-modules jdk.httpserver --output jre', 'javac Registers.java'],
  'nginx/kill': [],
};

describe.skipIf(lacksLinux('simulated servers'))('in the simulator', () => {
  let [folder, image] = ['', ''];
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'pitchpole-servers-'));
    image = await targetImage({ name: 'test-nginx', packages: ['nginx'] }, { engine: connectEngine() });
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  test.for(sampleOf(Object.entries(builds), 2))(
    '%s passes and repeats, without a gap',
    async ([pattern, commands], { skip }) => {
      const cwd = join(folder, pattern);
      cpSync(new URL('./servers', import.meta.url), cwd, { recursive: true });
      for (const [program = '', ...words] of commands.map((command) => command.split(' '))) {
        skip(onPath(program).length === 0, `needs ${program}`);
        execFileSync(program, words, { cwd, env: { ...process.env, CGO_ENABLED: '0' } });
      }
      const flags = ['--seed', '1', '--seeds', '1', '--workers', '0', '--fail-on', 'partial'];
      const { code, out, err } = await run(['run', pattern, ...flags], cwd, { IMAGE: image });
      expect([code, out], err).toEqual([0, expect.stringContaining('1 fault')]);
    },
  );
});
