/** A project with `server.mjs` and `config.mjs`. Variables choose the contract and the bug. */
import { cpSync, existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SuiteResult } from '#api/index';
import { connectEngine } from '#harness/worlds/docker/engine/engine';
import { baseImage, baseReference } from '#harness/worlds/docker/images/images';
import { linkPackage, useProject } from '../../docs/guides/project.ts';
import { run } from '../../testing/program.ts';

type Variables = Record<string, string>;

export function useStore() {
  const folder = useProject(async (project) => {
    await baseImage({ engine: connectEngine() });
    linkPackage(project);
    cpSync(new URL('./server.mjs', import.meta.url), join(project, 'server.mjs'));
    cpSync(new URL('./submit.pl', import.meta.url), join(project, 'submit.pl'));
    cpSync(new URL('./config.mjs', import.meta.url), join(project, 'pitchpole.config.ts'));
  });

  async function pitchpole(words: readonly string[], variables: Variables) {
    const { code, out, err } = await run(words, folder(), {
      PITCHPOLE_OFFLINE: '1',
      IMAGE: baseReference(),
      ...variables,
    });
    return { code, text: out + err };
  }

  async function crashStates(variables: Variables, ...flags: readonly string[]) {
    const results = mkdtempSync(join(folder(), 'results-'));
    const ended = await pitchpole(['run', 'db/crash-states', '--results', results, ...flags], variables);
    const file = join(results, 'result.json');
    const suite: SuiteResult | undefined = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
    const shown = suite?.findings[0]?.tests[0]?.shown;
    const anomalies = shown?.verdicts.flatMap((verdict) => verdict.anomalies) ?? [];
    return { ...ended, results, anomalies, history: join(results, shown?.file ?? '') };
  }

  return { folder, pitchpole, crashStates };
}
