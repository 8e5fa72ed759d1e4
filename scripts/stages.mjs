// Runs named stages in order and prints the result and duration of each. A failure does not stop later stages, so one run shows
// everything that is broken. Command-line arguments select stages.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';

/** The exit code of a stage that was skipped and has printed the reason. */
const SKIPPED = 75;

/** Failed tests are listed again at the end, because CI may keep only the tail of a long log. */
const failedTests = [];

export function runStages(stages, selected = process.argv.slice(2)) {
  const unknown = selected.find((name) => !Object.hasOwn(stages, name));
  if (unknown !== undefined) {
    console.error(`Unknown stage \`${unknown}\`. Choose from: ${Object.keys(stages).join(', ')}.`);
    process.exit(64);
  }
  const outcomes = [];
  for (const [name, stage] of Object.entries(stages)) {
    if (selected.length > 0 && !selected.includes(name)) continue;
    console.log(`\n▸ ${name}`);
    const began = performance.now();
    const status = stage();
    outcomes.push({ name, status, seconds: (performance.now() - began) / 1000 });
  }
  console.log('');
  for (const { name, status, seconds } of outcomes) {
    const word = status === 0 ? '✓ passed ' : status === SKIPPED ? '– skipped' : '✕ FAILED ';
    console.log(`${word}  ${name.padEnd(12)} ${seconds.toFixed(1).padStart(7)} s`);
  }
  for (const test of failedTests) console.log(`✕ ${test}`);
  process.exit(outcomes.some(({ status }) => status !== 0 && status !== SKIPPED) ? 1 : 0);
}

export function node(script, ...args) {
  const { status, signal } = spawnSync(process.execPath, [script, ...args], { stdio: 'inherit' });
  if (signal === 'SIGINT') process.exit(130);
  return status ?? 1;
}

/** Runs Vitest and records the names of the failed tests. */
export function vitest(...args) {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-tests-'));
  const report = join(folder, 'report.json');
  try {
    const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${report}`];
    const status = node('node_modules/vitest/vitest.mjs', 'run', ...reporters, ...args);
    if (status !== 0) failedTests.push(...failuresIn(report));
    return status;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function failuresIn(report) {
  let files;
  try {
    files = JSON.parse(readFileSync(report, 'utf8')).testResults;
  } catch {
    return ['Vitest exited without writing its report'];
  }
  return files.flatMap(({ name, message, assertionResults }) => {
    const file = relative(process.cwd(), name);
    const failed = assertionResults.filter(({ status }) => status === 'failed');
    if (failed.length === 0) return message ? [`${file}: ${message.split('\n', 1)[0]}`] : [];
    return failed.map((test) => `${file} > ${test.fullName}: ${test.failureMessages.join(' ').split('\n', 1)[0]}`);
  });
}
