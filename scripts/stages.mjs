// Runs named stages and prints the result and duration of each. A failure does not stop later stages, so one run shows
// everything that is broken. Command-line arguments select stages.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { constants, setPriority, tmpdir } from 'node:os';
import { join, relative } from 'node:path';

/** The exit code of a stage that was skipped and has printed the reason. */
const SKIPPED = 75;

/** Failed tests are listed again at the end, because CI may keep only the tail of a long log. */
const failedTests = [];

/**
 * `phases` run in order. A phase is a list of lanes that run at the same time, and a lane is an object of stages that run in order.
 * A stage receives a function that runs Node.js with the given arguments, and resolves to an exit code. The function's
 * `whenIdle` does the same at the lowest priority.
 */
export async function runStages(phases, selected = process.argv.slice(2)) {
  const names = phases.flat().flatMap(Object.keys);
  const unknown = selected.find((name) => !names.includes(name));
  if (unknown !== undefined) {
    console.error(`Unknown stage \`${unknown}\`. Choose from: ${names.join(', ')}.`);
    process.exit(64);
  }
  const isSelected = ([name]) => selected.length === 0 || selected.includes(name);
  const outcomes = [];
  for (const phase of phases) {
    const lanes = phase.map((lane) => Object.entries(lane).filter(isSelected)).filter((lane) => lane.length > 0);
    // Only the first lane prints as it goes. The output of each other lane follows it in one block.
    const held = lanes.map((_, index) => (index === 0 ? undefined : []));
    const running = lanes.map((lane, index) => runLane(lane, held[index]));
    for (const [index, lane] of lanes.entries()) {
      if (index > 0)
        console.log(`\n▸ started earlier, output follows at the end: ${lane.map(([name]) => name).join(', ')}`);
      outcomes.push(...(await running[index]));
      for (const chunk of held[index] ?? []) process.stdout.write(chunk);
    }
  }
  console.log('');
  for (const { name, status, seconds } of outcomes) {
    const word = status === 0 ? '✓ passed ' : status === SKIPPED ? '– skipped' : '✕ FAILED ';
    console.log(`${word}  ${name.padEnd(12)} ${seconds.toFixed(1).padStart(7)} s`);
  }
  for (const test of failedTests) console.log(`✕ ${test}`);
  process.exitCode = outcomes.some(({ status }) => status !== 0 && status !== SKIPPED) ? 1 : 0;
}

/** Collects the output in `held`, or prints it if that is undefined. */
async function runLane(stages, held) {
  const print = (text) => (held === undefined ? process.stdout.write(text) : held.push(text));
  const run = async (args, priority) => {
    const child = spawn(process.execPath, args, { stdio: held === undefined ? 'inherit' : ['ignore', 'pipe', 'pipe'] });
    if (priority !== undefined) setPriority(child.pid, priority);
    child.stdout?.on('data', print);
    child.stderr?.on('data', print);
    const [status] = await once(child, 'close');
    return status ?? 1;
  };
  const node = (...args) => run(args);
  node.whenIdle = (...args) => run(args, constants.priority.PRIORITY_LOW);
  const outcomes = [];
  for (const [name, stage] of stages) {
    print(`\n▸ ${name}\n`);
    const began = performance.now();
    const status = await stage(node);
    outcomes.push({ name, status, seconds: (performance.now() - began) / 1000 });
  }
  return outcomes;
}

/** Runs Vitest and records the names of the failed tests. */
export async function vitest(node, ...args) {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-tests-'));
  const report = join(folder, 'report.json');
  try {
    // `--reporter` replaces the reporters of the config file.
    const reporters = ['default', './scripts/skipped-tests.ts', 'json'].map((name) => `--reporter=${name}`);
    const status = await node(
      'node_modules/vitest/vitest.mjs',
      'run',
      ...reporters,
      `--outputFile.json=${report}`,
      ...args,
    );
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
