// Runs named stages, and prints a line for each. A stage's own output is shown only if it fails or is skipped.
// A failure does not stop later stages, so one run shows everything that is broken.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { createTally } from './tally.mjs';

/** The exit code of a stage that was skipped and has printed the reason. */
const skippedCode = 75;
const progressEveryMs = 20_000;
const labels = { passed: '✓ passed ', skipped: '– skipped', failed: '✕ FAILED ' };

/**
 * `phases` run in order. A phase is a list of lanes that run at the same time, and a lane is an object of stages that run in order.
 * A stage receives a function that runs Node.js with the given arguments, and resolves to an exit code.
 * If `selected` names stages, only those run.
 */
export async function runStages(phases, selected) {
  const names = phases.flat().flatMap(Object.keys);
  const isSelected = ([name]) => selected.length === 0 || selected.includes(name);
  const tally = createTally();
  const states = new Map();
  const stagesThatAre = (state) => names.filter((name) => states.get(name) === state).join(', ');
  async function runLane(lane) {
    for (const [name, stage] of Object.entries(lane).filter(isSelected)) {
      states.set(name, 'running');
      states.set(name, await runStage(name, stage, tally));
    }
  }

  const showProgress = () =>
    console.log(`… ${Math.round(process.uptime())} s, ${tally.progress()}, running ${stagesThatAre('running')}`);
  const ticker = setInterval(showProgress, progressEveryMs);
  for (const phase of phases) await Promise.all(phase.map(runLane));
  clearInterval(ticker);

  // The failures are repeated here, because CI may keep only the end of a log.
  const lines = tally.remarks();
  if (stagesThatAre('skipped') !== '') lines.push(`Skipped stages: ${stagesThatAre('skipped')}.`);
  if (stagesThatAre('failed') !== '') {
    lines.push(`Failed stages: ${stagesThatAre('failed')}.`);
    process.exitCode = 1;
  }
  console.log(['', ...lines, tally.count()].join('\n'));
}

async function runStage(name, stage, tally) {
  const output = [];
  async function node(...args) {
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'pipe', 'pipe'] });
    const [, stdout, stderr, results] = child.stdio;
    for (const stream of [stdout, stderr]) stream.on('data', (chunk) => output.push(chunk));
    createInterface(results).on('line', (line) => tally.add(JSON.parse(line)));
    const [code] = await once(child, 'close');
    return code ?? 1;
  }

  const startedAt = performance.now();
  const state = stateOf(await stage(node));
  const seconds = (performance.now() - startedAt) / 1000;
  console.log(`${labels[state]}  ${name.padEnd(12)} ${seconds.toFixed(1).padStart(7)} s`);
  if (state !== 'passed') process.stdout.write(Buffer.concat(output));
  return state;
}

function stateOf(code) {
  if (code === 0) return 'passed';
  return code === skippedCode && process.env.PITCHPOLE_FORBID_SKIPS !== '1' ? 'skipped' : 'failed';
}
