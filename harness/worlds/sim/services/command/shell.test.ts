/** Each script runs in the real `sh` and in the simulator. Its programs must see the same, and it must end in the same way. */
import { spawnSync } from 'node:child_process';
import { dirname } from 'node:path';
import { expect, test } from 'vitest';
import { scriptProgram } from '../../node/program.ts';
import { withBed, writeProject } from '../../node/testing/project.ts';
import { nodePlanOf } from '../node-plan.ts';

const show = `const { A, B } = process.env, args = process.argv.slice(2);
  console.log(JSON.stringify({ args, A, B, isInSub: process.cwd().endsWith('/sub') }));
  process.exitCode = args[0] === 'fail' ? 3 : 0;`;

test.each([
  `A=1; B="$A 2" node show $B "$A"x '$A' a\\ b "" $NONE # comment\nexport A\nexec node show "$@"\nnode show never`,
  `export A=\${A:-one} B=\${NONE:-$1}\n: "\${C:=c d}"\nnode show $C "\${C}" "\\$C \\" \\n"; unset B; node show $2`,
  'node show fail && node show never; node show after',
  'set -e\nnode show fail && node show never\nnode show after\nnode show fail\nnode show never',
  'node show 1 &&\n  echo done \\\n  twice && cd sub && node ../show 2>&1 && node ../show fail && node ../show never',
  `sh -c 'node show fail; node show "$1"' name first && env A=2 node show; sh -ec 'node show fail; echo never'; echo end`,
])('the script %j', async (text) => {
  const { root } = writeProject({ 'show.js': show, 'start.sh': text, 'sub/empty': '' });
  const command = ['sh', 'start.sh', 'x y', 'z'];
  const env = { PATH: `${dirname(process.execPath)}:/usr/bin:/bin` };
  const real = spawnSync('sh', command.slice(1), { cwd: root, env, encoding: 'utf8' });
  const container = { image: 'node', ports: [], command, workingFolder: '/app', mounts: [{ from: root, to: '/app' }] };
  const { steps, settings } = nodePlanOf('api', container, {});
  await withBed(async (bed) => {
    bed.add('api', scriptProgram(steps, settings));
    await bed.runUntil(() => bed.exits.length > 0);
    expect([bed.exits[0]?.status, `${bed.printed().join('\n')}\n`]).toEqual([real.status, real.stdout]);
  });
});
