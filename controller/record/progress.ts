/** Says what a repair compares, how far it is, and what each flow leaves out. */

import { lineOf } from '../../harness/applications/record/capture/exchange.ts';
import { warningsAbout } from '../../harness/applications/record/check/explain.ts';
import { stepsIn } from '../../harness/applications/record/plan/plan.ts';
import type { Repaired, RepairOptions } from '../../harness/applications/record/repair/repair.ts';
import { isRight } from '../../harness/applications/record/repair/search.ts';
import { counted, formatDuration } from '../../harness/core/measure/format.ts';
import { milliseconds } from '../../harness/core/model/define.ts';
import { maskSecrets } from '../../harness/core/secrets/classify.ts';
import { visible } from '../../reports/text.ts';
import type { Context } from '../context.ts';
import type { Stack } from './stack.ts';

const intervalMs = 5000;
const maxListed = 5;

interface Progress extends Pick<RepairOptions, 'progress'> {
  finished(flow: Repaired): void;
}

export function showProgress({ stderr }: Context, { drain, unobserved }: Stack, isImported: boolean): Progress {
  const print = (line: string): void => void stderr.write(`${visible(line)}\n`);
  const reason = isImported ? 'a HAR file has no rows' : 'no database of the stack can be observed';
  print(
    drain && !isImported
      ? 'Replaying, and comparing answers and changed rows'
      : `Replaying, and comparing only answers, because ${reason}`,
  );
  for (const gap of unobserved) print(maskSecrets(`Not observed: ${gap}`));
  let [startedAt, printedAt] = [performance.now(), performance.now()];
  return {
    progress(flow, replays, activity) {
      if (performance.now() - printedAt < intervalMs) return;
      printedAt = performance.now();
      print(`  ${flow}: replay ${replays}, ${activity}`);
    },
    finished(flow) {
      const { name, trial, replays } = flow;
      const took = formatDuration(milliseconds(performance.now() - startedAt));
      [startedAt, printedAt] = [performance.now(), performance.now()];
      const outcome = isRight(trial) ? counted(stepsIn(trial.plan, 'flow').length, 'step') : 'not repaired';
      print(`  ${name}: ${outcome}, after ${counted(replays, 'replay')} in ${took}`);
      for (const remark of isRight(trial) ? remarksOn(flow) : []) print(`    ${remark}`);
    },
  };
}

function remarksOn({ recording, trial: { plan, differences, varying } }: Repaired): string[] {
  const listed = (start: string, items: readonly string[]): string[] => {
    const all = [...new Set(items)];
    const more = all.length > maxListed ? ` and ${all.length - maxListed} more` : '';
    return all.length === 0 ? [] : [`${start}: ${all.slice(0, maxListed).join(', ')}${more}`];
  };
  const dropped = recording.steps.filter((step) => step.isWrite && !plan.steps.includes(step));
  const uncompared = differences.filter(({ place, severity }) => severity === 'suspect' && varying.has(place));
  const hasRead = stepsIn(plan, 'flow').some(({ isWrite, index }) => !isWrite && !plan.writingReads.includes(index));
  return [
    ...listed('Runs only once, in `setup`', plan.setup ? [lineOf(plan.setup.exchange)] : []),
    ...listed(
      'Left out, because the result is the same without it',
      dropped.map(({ exchange }) => lineOf(exchange)),
    ),
    ...listed(
      'Differs in every run, and is not compared',
      uncompared.map(({ path }) => path),
    ),
    ...(hasRead ? [] : ['It has no read, so most bugs cannot show. Add one with `.read`.']),
    ...warningsAbout(plan),
  ];
}
