import { counted } from '../../harness/core/measure/format.ts';
import { runName } from '../../harness/core/model/finding.ts';
import type { WorldKind } from '../../harness/core/model/types.ts';
import type { Finding, SuiteResult, TestResult } from '../../targets/catalogue/results.ts';
import type { VariantName } from '../text.ts';

export interface Cell {
  readonly variant: VariantName;
  readonly world: WorldKind;
  readonly text: string;
  readonly mark: 'failed' | 'passed' | 'unknown' | 'none';
}

export function cellsOf(result: TestResult, finding: Finding, suite: SuiteResult): Cell[] {
  const elsewhere = (world: WorldKind): TestResult | undefined =>
    suite.findings
      .find((other) => other.pattern.id === finding.pattern.id && other.world === world && other.skipped === undefined)
      ?.tests.find((other) => other.test.name === result.test.name);
  return (['sim', 'docker'] as const).flatMap((world) => {
    const here = world === finding.world ? result : elsewhere(world);
    return [
      { variant: 'buggy', world, ...buggyCell(here?.buggy) },
      { variant: 'fixed', world, ...fixedCell(here) },
    ] as const;
  });
}

type Content = Pick<Cell, 'text' | 'mark'>;

const notRun: Content = { text: 'not run', mark: 'none' };

function buggyCell({ tried, shown }: TestResult['buggy'] = { tried: 0 }): Content {
  if (tried === 0) return notRun;
  if (shown?.valid !== 'invalid') return { text: `did not fail in ${counted(tried, 'run')}`, mark: 'passed' };
  return { text: `failed on seed ${runName(shown)}${tried === 1 ? '' : `, run ${tried}`}`, mark: 'failed' };
}

function fixedCell(result: TestResult | undefined): Content {
  if (result === undefined || result.tried === 0) return notRun;
  const { failedSeeds, inconclusive } = result;
  const runs = counted(result.tried, 'run');
  if (failedSeeds.length > 0) return { text: `failed in ${failedSeeds.length} of ${runs}`, mark: 'failed' };
  if (inconclusive > 0) return { text: `inconclusive in ${inconclusive} of ${runs}`, mark: 'unknown' };
  return { text: `passed ${runs}`, mark: 'passed' };
}
