/**
 * How many published bugs of other people's software the contracts find. A bug counts as found if, on most seeds, the
 * affected release fails with its symptom in a scenario in which the fixed one does not. Any failure of a fixed release is a false
 * alarm, unless a script confirms it. `--proof` runs those scripts, without pitchpole. A case named `current-*` or `control-*` has only
 * one release. It needs npm, pip, go, cargo, micromamba, mvn and a JDK, and some proofs need a Redis at `REDIS_URL`. Those in shell need root,
 * strace and mkfs.xfs. A run with an error or without a result is a miss, and makes the exit code 1.
 *
 * `--search` gives each run of `generated` that much real time. `--world sim` runs the named cases in the simulator, and by default
 * the Node.js libraries.
 *
 * `--settings-only` makes only the required promises and those that
 * state a library's settings. A promise under "would fail" then counts too, if it has the symptom and the fixed release lacks it.
 *
 *   npm run bench -- published [case ...] [--seeds 1,2,3] [--scenario NAME] [--duration 10m] [--budget 1m]
 *     [--search 20m] [--keep-going] [--release affected|fixed] [--world docker|sim] [--settings-only] [--proof]
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, parse } from 'node:path';
import { parseArgs } from 'node:util';
import type { SuiteResult } from '../api/index.ts';
import type { Unpromised } from '../harness/core/model/verdict.ts';
import { connectEngine } from '../harness/worlds/docker/engine/engine.ts';
import { referenceOf, targetImage } from '../harness/worlds/docker/images/images.ts';
import { proposedIn } from '../reports/unpromised.ts';
import { provideImages } from '../test/examples/images.ts';
import { program } from '../test/testing/program.ts';
import { type Case, type Release, readCases, releasesOf } from './published/case.ts';
import { install, recipeOf } from './published/install.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: 'string', default: '1,2,3' },
    scenario: { type: 'string' },
    duration: { type: 'string' },
    search: { type: 'string' },
    'keep-going': { type: 'boolean', default: false },
    release: { type: 'string' },
    budget: { type: 'string' },
    world: { type: 'string', default: 'docker' },
    'settings-only': { type: 'boolean', default: false },
    proof: { type: 'boolean', default: false },
  },
});
const seeds = values.seeds.split(',');
if (![undefined, 'affected', 'fixed'].includes(values.release)) {
  throw new Error(`There is no release \`${values.release}\`. Give affected or fixed.`);
}
if (!['docker', 'sim'].includes(values.world)) {
  throw new Error(`There is no world \`${values.world}\`. Give docker or sim.`);
}
const needsLibrary = (values.world === 'sim' && positionals.length === 0) || values['settings-only'];
const all = readCases().filter(({ SIMULATED }) => SIMULATED || !needsLibrary);
const unknown = positionals.find((wanted) => !all.some(({ name }) => name === wanted));
if (unknown !== undefined) {
  throw new Error(
    `There is no case \`${unknown}\` for these options. Choose from: ${all.map(({ name }) => name).join(', ')}.`,
  );
}
const cases = all.filter(({ name }) => positionals.length === 0 || positionals.includes(name));
let inconclusive = 0;
/** The runs that gave no result, or had an error. */
const broken: string[] = [];

for (const one of cases.filter(({ KIND }) => KIND === 'deb')) {
  for (const release of releasesOf(one)) await targetImage(recipeOf(one, release), { engine: connectEngine() });
}
if (values.proof) {
  for (const one of cases) prove(one);
} else {
  if (values.world === 'docker')
    await provideImages(['node:lts-slim', 'python:3.11-slim', 'postgres:15', 'redis:7'], console.log);
  const results = cases.map(measure);
  const found = results.filter(({ isFound }) => isFound).length;
  const alarms = results.filter(({ hasFalseAlarm }) => hasFalseAlarm).length;
  const bugs = cases.filter(({ SYMPTOM }) => SYMPTOM !== undefined).length;
  console.log(`\n${found} of ${bugs} bugs found. ${alarms} of ${cases.length} cases had a false alarm.`);
  console.log(`${inconclusive} scenarios of fixed releases were inconclusive.`);
  if (values.release !== undefined)
    console.log(`Only the ${values.release} releases ran, so these counts are partial.`);
  if (broken.length > 0) console.log(`These runs had an error, and count as misses: ${broken.join('; ')}.`);
  if (alarms > 0 || broken.length > 0) process.exitCode = 1;
}

function measure(one: Case): { readonly isFound: boolean; readonly hasFalseAlarm: boolean } {
  let hits = 0;
  let hasFalseAlarm = false;
  for (const seed of seeds) {
    const affected = runRelease(one, 'affected', seed);
    const fixed = runRelease(one, 'fixed', seed);
    const failures = affected.failures.filter((failure) => !fixed.failures.includes(failure));
    const named = affected.wouldFail.filter(
      ({ promise }) => !fixed.wouldFail.some((other) => other.promise === promise),
    );
    const hasSymptom = [...failures, ...named.map(describeBreach)].some((failure) => one.SYMPTOM?.test(failure));
    if (hasSymptom && !affected.hasError && !fixed.hasError) hits++;
    if (fixed.failures.some((failure) => one.KNOWN?.test(failure) !== true)) hasFalseAlarm = true;
  }
  const found = one.SYMPTOM === undefined ? 'no bug to find' : `found on ${hits} of ${seeds.length} seeds`;
  console.log(`${one.name}: ${found}${hasFalseAlarm ? ', FALSE ALARM' : ''}`);
  return { isFound: hits > seeds.length / 2, hasFalseAlarm };
}

interface Result {
  /** Each is `scenario:anomaly`. */
  readonly failures: readonly string[];
  readonly wouldFail: readonly Unpromised[];
  readonly hasError: boolean;
}

function describeBreach({ promise, anomaly }: Unpromised): string {
  return `would fail ${promise}:${anomaly}`;
}

/** Runs the contract, and prints each scenario that did not pass. */
function runRelease(one: Case, release: Release, seed: string): Result {
  if (!releasesOf(one).includes(release) || release !== (values.release ?? release))
    return { failures: [], wouldFail: [], hasError: false };
  const { project } = install(one, release);
  const results = mkdtempSync(join(project, `seed-${seed}-`));
  const flags = [...flagsFor(one), '--seed', seed, '--reporter', 'list', '--results', results];
  const { stdout, stderr } = spawnSync(process.execPath, [program, 'run', ...flags], {
    cwd: project,
    env: {
      ...process.env,
      SETTINGS_ONLY: String(values['settings-only']),
      RELEASE: release,
      ...imageVariableOf(one, release),
    },
    encoding: 'utf8',
  });
  writeFileSync(`${results}.log`, stderr + stdout);
  const file = join(results, 'result.json');
  const run = `${one.name} ${release}, seed ${seed}`;
  function reportError(problem: string): void {
    broken.push(run);
    console.log(`  ${run}: ${problem}. See ${results}.log.`);
  }
  if (!existsSync(file)) {
    reportError('NO RESULT');
    return { failures: [], wouldFail: [], hasError: true };
  }
  const { findings, milliseconds, interrupted }: SuiteResult = JSON.parse(readFileSync(file, 'utf8'));
  if (interrupted) throw new Error('The run was interrupted.');

  const scenarios = findings.flatMap(({ tests }) => tests);
  const hasError = scenarios.some(({ outcome }) => outcome === 'ERROR');
  if (hasError) reportError('ERROR');
  if (release === 'fixed') inconclusive += scenarios.filter(({ outcome }) => outcome === 'INCONCLUSIVE').length;
  const failures = scenarios
    .filter(({ outcome }) => outcome === 'FAIL')
    .flatMap(({ test, shown, search }) => {
      // With --keep-going, the run that is shown has only the first failure.
      const runs = search?.failures.map(({ run }) => run) ?? [shown];
      return [...new Set(runs.flatMap(anomaliesOf))].map((anomaly) => `${test.name}:${anomaly}`);
    });
  const undecided = scenarios
    .filter(({ outcome }) => outcome !== 'FAIL' && outcome !== 'PASS')
    .map(({ test, outcome }) => `${test.name} ${outcome}`);
  const passed = `${scenarios.filter(({ outcome }) => outcome === 'PASS').length} passed`;
  const runs = scenarios.flatMap(({ test, shown }) =>
    shown === undefined ? [] : { scenario: test.name, verdicts: shown.verdicts },
  );
  const wouldFail = values['settings-only'] ? proposedIn(runs).filter(({ isKept }) => !isKept) : [];
  const label = `${run}, ${Math.round(milliseconds / 1000)} s`;
  console.log(`  ${label}: ${[...failures, ...wouldFail.map(describeBreach), ...undecided, passed].join(', ')}`);
  return { failures, wouldFail, hasError };
}

function imageVariableOf(one: Case, release: Release): { readonly IMAGE?: string } {
  return one.KIND === 'deb' ? { IMAGE: referenceOf(recipeOf(one, release)) } : {};
}

function flagsFor({ PATTERN }: Case): string[] {
  const given = (['scenario', 'duration', 'budget', 'search'] as const).flatMap((name) =>
    values[name] === undefined ? [] : [`--${name}`, values[name]],
  );
  if (values['keep-going']) given.push('--keep-going');
  if (values.search !== undefined) return ['service/generated', ...given, '--world', values.world];
  const pattern = PATTERN === undefined || values.scenario !== undefined ? [] : [`service/${PATTERN}`];
  const oneRun = values.world === 'sim' ? ['--world', 'sim', '--seeds', '1', '-j', '0'] : ['-j', '1'];
  return [...pattern, ...given, ...oneRun];
}

/** A finding's ID follows its anomaly, so that one known cause does not hide another with the same symptom. */
function anomaliesOf(run: SuiteResult['findings'][number]['tests'][number]['shown']): string[] {
  if (run === undefined) return ['failed'];
  const all = run.verdicts.flatMap(({ anomalies }) => anomalies);
  return run.anomalies.flatMap((anomaly) => {
    const findings = all.filter(({ name, id }) => name === anomaly && id !== undefined);
    return findings.length === 0 ? [anomaly] : findings.map(({ id }) => `${anomaly} ${id}`);
  });
}

function prove(one: Case): void {
  const scripts = readdirSync(one.folder).filter((file) => /^(proof|known)\./i.test(file));
  if (scripts.length === 0) console.log(`${one.name}: no script`);
  for (const script of scripts) {
    const inItsLanguage = {
      npm: `node ${script}`,
      pip: `PYTHONPATH=site python3 ${script}`,
      go: `./server ${parse(script).name}`,
      cargo: `./server ${parse(script).name}`,
      maven: `java -cp '.:jars/*' ${parse(script).name}`,
      conda: `node ${script}`,
      deb: `node ${script}`,
    }[one.KIND];
    const command = script.endsWith('.sh') ? `bash ${script}` : inItsLanguage;
    for (const release of releasesOf(one)) {
      const { stdout, stderr } = spawnSync(command, {
        cwd: install(one, release).app,
        env: { ...process.env, ...imageVariableOf(one, release) },
        shell: true,
        encoding: 'utf8',
      });
      console.log(`${one.name} ${release}, ${script}: ${(stdout || stderr).trim().split('\n').at(-1)}`);
    }
  }
}
