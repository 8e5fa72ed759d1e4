/** Runs the CronJob of "Continuous integration" as it is written, for two nights on one volume, and deletes a pod in each. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { readSuite } from '#targets/catalogue/read-suite';
import type { SuiteResult } from '#targets/catalogue/results';
import { withoutSearch } from '../../cli/nightly/pipeline.ts';
import { root } from '../../testing/program.ts';
import { type Kubectl, startCluster } from './kubernetes/cluster.ts';
import { openSandbox, type Sandbox } from './sandbox.ts';
import { createScratch, type Scratch } from './scratch.ts';

interface Pod {
  readonly metadata: { readonly creationTimestamp: string };
  readonly status: {
    readonly containerStatuses: [{ state: { terminated: { exitCode: number; finishedAt: string } } }];
  };
}

const page = readFileSync(join(root, 'docs/guides/continuous-integration.md'), 'utf8');
const cronJob = withoutSearch(/^apiVersion: batch.*?(?=^```)/ms.exec(page)?.[0] ?? '');
const mergeCommand = /`(npx pitchpole merge \/results[^`]+)`/.exec(page)?.[1] ?? '';
const podSpec = parse(cronJob).spec.jobTemplate.spec.template.spec as { containers: [{ image: string }] };
const patience = { timeout: 240_000, interval: 1000 };

let scratch: Scratch;
let sandbox: Sandbox | undefined;
let kubectl: Kubectl;
const onVolume = (...names: string[]): string => join(scratch.folder, 'results', ...names);
const create = (manifest: object) => kubectl(['create', '-f', '-'], JSON.stringify({ apiVersion: 'v1', ...manifest }));

beforeAll(async () => {
  scratch = createScratch();
  sandbox = await openSandbox(scratch.folder);
  kubectl = await startCluster(scratch, sandbox, podSpec.containers[0].image);
  mkdirSync(onVolume());
  const [metadata, accessModes, size] = [{ name: 'results' }, ['ReadWriteMany'], { storage: '1Gi' }];
  const hostPath = { path: onVolume() };
  await create({ kind: 'PersistentVolume', metadata, spec: { accessModes, capacity: size, hostPath } });
  await create({ kind: 'PersistentVolumeClaim', metadata, spec: { accessModes, resources: { requests: size } } });
  // The schedule would add a job of its own at 02:00.
  await kubectl(['create', '-f', '-'], cronJob.replace(/^spec:$/m, 'spec:\n  suspend: true'));
});

afterAll(() => {
  sandbox?.close();
  return scratch.remove();
});

// project.config.mjs lets only the pod with index 1 handle SIGTERM.
const nights = [
  { job: 'night-1', index: 1, signal: 'SIGTERM', gracePeriod: 30, exitCode: 143 },
  { job: 'night-2', index: 2, signal: 'SIGKILL', gracePeriod: 5, exitCode: 137 },
];

test.each(nights)(
  'if a deleted pod ends with $signal, the merged result is that of an unsharded run',
  async ({ job, index, gracePeriod, exitCode }) => {
    const request = onVolume(`hold-${index}`);
    writeFileSync(request, '');
    await kubectl(['create', 'job', job, '--from=cronjob/night']);
    await expect.poll(() => existsSync(request), patience).toBe(false);
    expect(readdirSync(onVolume(job, `shard-${index}`))).toContain('progress.json');

    const selector = `--selector=job-name=${job},batch.kubernetes.io/job-completion-index=${index}`;
    const name = await kubectl(['get', 'pods', selector, '--output=name']);
    // The finalizer keeps the pod's last status readable.
    await kubectl(['patch', name, '--patch={"metadata":{"finalizers":["example.com/keep"]}}']);
    await kubectl(['delete', name, `--grace-period=${gracePeriod}`, '--wait=false']);
    // One test fails in every shard, and so does the job.
    await kubectl(['wait', `job/${job}`, '--for=condition=Failed', `--timeout=${patience.timeout}ms`]);

    const pods = await kubectl(['get', 'pods', selector, '--sort-by=.metadata.creationTimestamp', '--output=json']);
    const { items } = JSON.parse(pods) as { items: [Pod, Pod] };
    expect(items.map((pod) => endOf(pod).exitCode)).toEqual([exitCode, 1]);
    const [deleted, replacement] = items;
    expect(Date.parse(replacement.metadata.creationTimestamp)).toBeGreaterThanOrEqual(
      Date.parse(endOf(deleted).finishedAt),
    );

    await runInPod(`${job}-merge`, `JOB=${job}; ${mergeCommand}`);
    const merged = reportOf(job);
    await runInPod(`${job}-whole`, `npx pitchpole run --seeds 20 --seed ${merged.baseSeed} --results /results/whole`);
    expect(summaryOf(merged)).toEqual(summaryOf(readSuite(onVolume('whole'), 'findings')));
    expect(merged.findings.map(({ outcome }) => outcome)).toEqual(['PASS', 'FAIL', 'PASS']);
  },
);

test('each night keeps its own report, with its own seeds', () => {
  expect(new Set(nights.map(({ job }) => reportOf(job).baseSeed)).size).toBe(nights.length);
});

const reportOf = (job: string): SuiteResult => readSuite(onVolume(job, 'report'), 'findings');
const endOf = ({ status }: Pod) => status.containerStatuses[0].state.terminated;

/** Runs a command with the job's image and volume, and expects the exit code of a failed test. */
async function runInPod(name: string, command: string): Promise<void> {
  const containers = [{ ...podSpec.containers[0], command: ['sh', '-c'], args: [command] }];
  await create({ kind: 'Pod', metadata: { name }, spec: { ...podSpec, containers } });
  const end = () => kubectl(['get', 'pod', name, '--output=jsonpath={..terminated.exitCode}']);
  await expect.poll(end, patience).not.toBe('');
  expect(await end(), await kubectl(['logs', name])).toBe('1');
}

/** The result without times and paths. A run's hash is the fingerprint of its execution. */
const summaryOf = ({ findings, interrupted, missing }: SuiteResult) => ({
  interrupted,
  missing,
  tests: findings.flatMap(({ pattern, tests }) =>
    tests.map(({ test: _, shown, ...counts }) => ({ id: pattern.id, ...counts, seed: shown?.seed, hash: shown?.hash })),
  ),
});
