/** Adds the answers about a configuration to the result of a suite. */

import { type ConfigurationReport, placeText, type StartResult } from '../core/model/configuration-report.ts';
import type { Finding, SuiteResult } from '../core/model/finding.ts';
import type { Scenario } from '../core/model/target.ts';
import { testOfControl } from '../core/test/test.ts';
import type { Configured } from './configure.ts';
import { badUsage } from './files.ts';
import { guaranteeResults } from './guarantees.ts';
import { configPatternId } from './probes.ts';
import { setFlag } from './sources.ts';
import type { Started } from './start.ts';

/** @throws HarnessError if the server ignores a `--set` or a whole file, because the probes would then test something else */
export function refuseIgnored({ start, settings }: Started, { target, unfamiliar, mask }: Configured): void {
  const isUnused = (name: string) => settings.every(({ file, state }) => file !== name || state === 'ignored');
  const unused = start.outcome === 'serves' ? unfamiliar.find(isUnused) : undefined;
  if (unused !== undefined) {
    throw badUsage(
      `${target.name} starts, but uses no setting of \`${unused}\`.`,
      "Check that it is this system's file.",
    );
  }
  const ignored = settings.find(({ file, state }) => file === setFlag && state === 'ignored');
  if (ignored === undefined) return;
  const detail = ignored.detail === undefined ? '' : ` (${mask(ignored.detail)})`;
  throw badUsage(`${target.name} ignores --set ${ignored.name}${detail}.`, 'Check the name, or remove it.');
}

export function withConfiguration(suite: SuiteResult, configured: Configured, started: Started): SuiteResult {
  const { target, files, adaptations, deployment, mask } = configured;
  const serves = started.start.outcome === 'serves';
  const report: ConfigurationReport = {
    target: target.name,
    files,
    topology: deployment.topology,
    adaptations,
    ...started,
    guarantees: serves ? guaranteeResults(configured, suite.findings) : [],
  };
  const configuration: ConfigurationReport = JSON.parse(JSON.stringify(report), (key, value: unknown) =>
    typeof value === 'string' && quotingFields.includes(key) ? mask(value) : value,
  );
  const findings = suite.findings.length > 0 ? suite.findings : [startFinding(target.name, configuration.start)];
  return { ...suite, findings, configuration };
}

/** The fields of the report that can contain text from the files or from the server. */
const quotingFields = ['from', 'to', 'because', 'message', 'value', 'detail', 'result'];

const noLoad: Scenario = {
  workload: 'none',
  concurrency: 0,
  rate: 0,
  duration: 0,
  settle: 0,
  observeEvery: 0,
  faults: [],
  checkers: [],
};

/** The result if no probe was run. It is a test, so that the exit code, JUnit and every other reporter treat it as one. */
function startFinding(target: string, { outcome, message, file, line, server = 'the server' }: StartResult): Finding {
  const control = { name: 'start', about: 'the system is started without load or faults', scenario: noLoad };
  const place = file === undefined ? '' : ` at ${placeText({ file, line })}`;
  const what = { serves: 'serves', refused: 'refuses the configuration', 'never-serves': 'starts but never serves' }[
    outcome
  ];
  const ending =
    outcome === 'serves' ? ({ outcome: 'PASS' } as const) : ({ outcome: 'FAIL', failure: 'violation' } as const);
  const counts = { tried: 0, inconclusive: 0, failedSeeds: [], operations: 0, faults: 0 };
  const because = `${server} ${what}${place}: ${message}`;
  return {
    pattern: {
      id: configPatternId(target, 'start'),
      title: 'The system starts and serves with the configuration',
      worlds: ['docker'],
      controls: [control],
    },
    target,
    world: 'docker',
    outcome: ending.outcome,
    milliseconds: 0,
    tests: [{ test: testOfControl(control), ...ending, because, ...counts }],
  };
}
