/** Records requests, repairs them into flows on the same stack, writes the config file, and checks that file on a new stack. */

import { lstatSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { type Endpoint, isSameEndpoint, type Published } from '../../harness/applications/record/capture/exchange.ts';
import type { Har } from '../../harness/applications/record/capture/har.ts';
import { reservePorts } from '../../harness/applications/record/capture/ports.ts';
import { explain } from '../../harness/applications/record/check/explain.ts';
import { replay } from '../../harness/applications/record/check/replay.ts';
import { checkTwice, type Subject } from '../../harness/applications/record/check/trial.ts';
import { firstPlan } from '../../harness/applications/record/plan/plan.ts';
import { stepsFor } from '../../harness/applications/record/plan/steps.ts';
import { nameOfFlow, type Repaired, repairAll } from '../../harness/applications/record/repair/repair.ts';
import { createKeys } from '../../harness/applications/record/repair/runner.ts';
import { isRight } from '../../harness/applications/record/repair/search.ts';
import {
  configText,
  type Program,
  programOf,
  type Site,
  variableNotes,
} from '../../harness/applications/record/write/config.ts';
import { counted } from '../../harness/core/measure/format.ts';
import { errorMessage, HarnessError } from '../../harness/core/util/errors.ts';
import type { Service } from '../../harness/service/service.ts';
import { visible } from '../../reports/text.ts';
import type { Context } from '../context.ts';
import { openProject } from '../lookup.ts';
import { type LiveRecording, recordLive, requireInput } from './live.ts';
import { showProgress } from './progress.ts';
import { emptyProject, type Stack, withStack } from './stack.ts';
import { findTasks, type Tasks } from './tasks.ts';

export interface RecordOptions {
  readonly service: Service;
  readonly application: Endpoint;
  readonly published: readonly Published[];
  /** The options of `defineService` that describe the stack. */
  linesWith(endpoints: readonly Endpoint[]): readonly string[];
  /** The config file to create. */
  readonly file: string;
  /** With neither, the recording lasts until Enter is pressed. */
  readonly har: Har | undefined;
  readonly command: readonly string[];
}

export interface Recorded {
  /** The names of the flows that did what was recorded, twice. */
  readonly checked: readonly string[];
  /** In sentences. */
  readonly problems: readonly string[];
  readonly hasUnrepaired: boolean;
  /** The environment variables that the config file needs. */
  readonly variables: readonly string[];
}

/** The flows before they are written. */
interface Draft {
  readonly site: Site;
  readonly flows: readonly Repaired[];
  readonly problems: readonly string[];
}

/** @throws HarnessError */
export async function recordFlows(context: Context, options: RecordOptions): Promise<Recorded> {
  const { har } = options;
  const { site, flows, problems } = await (har ? draftFromHar(context, options, har) : draftLive(context, options));
  const repaired = flows.filter(({ trial }) => isRight(trial));
  const program = writeConfig(
    context,
    options,
    site,
    flows.map(({ name, trial }) => ({ name, plan: trial.plan, isLeftOut: repaired.length > 0 && !isRight(trial) })),
  );
  const variables = program.variables.among(program.uses);
  Object.assign(process.env, Object.fromEntries(variables));
  const results = [
    ...flows.filter((flow) => !repaired.includes(flow)),
    ...(await checkOnNewStack(context, options, repaired)),
  ];
  const errors = results.flatMap((flow) => problemOf(flow) ?? []).map((text) => program.variables.masked(text));
  const checked = results.filter(({ trial }) => isRight(trial)).map(({ name }) => name);
  return {
    checked,
    problems: [...problems, ...errors],
    hasUnrepaired: errors.length > 0,
    variables: [...variables.keys()],
  };
}

function problemOf({ name, trial }: Repaired): string | undefined {
  const [error] = trial.errors;
  if (error === undefined) return undefined;
  return `The flow \`${name}\` does not do what was recorded. ${explain(trial.plan, error, trial.replay)}`;
}

function writeConfig(
  { stderr, folder }: Context,
  { file, linesWith }: RecordOptions,
  site: Site,
  flows: Parameters<typeof programOf>[1],
): Program {
  const program = programOf(site, flows);
  const plans = flows.map(({ plan }) => plan);
  const endpoints = plans.flatMap(({ steps }) => steps.flatMap(({ exchange }) => exchange.to ?? []));
  create(file, configText(site, linesWith(endpoints), program), site, program);
  const uploads =
    program.uploads.size === 0 ? '' : `, and ${site.uploads} with ${counted(program.uploads.size, 'uploaded file')}`;
  stderr.write(`Created ${relative(folder, file)} with ${counted(flows.length, 'flow')}${uploads}.\n`);
  for (const note of variableNotes(program, plans)) stderr.write(`  ${visible(note)}\n`);
  return program;
}

const siteOf = ({ service, file }: RecordOptions, publicUrl: string | undefined): Site => ({
  name: service.name,
  publicUrl,
  uploads: uploadsFolderFor(file),
});

const othersOf = ({ published, application }: RecordOptions): Endpoint[] =>
  published.filter((one) => !isSameEndpoint(one, application));

function onFirstStack(context: Context, options: RecordOptions, use: (stack: Stack) => Promise<Draft>): Promise<Draft> {
  context.stderr.write(`Starting ${options.service.name}\n`);
  return withStack(context, emptyProject(options.service), othersOf(options), use);
}

async function draftFromHar(context: Context, options: RecordOptions, { exchanges, publicUrl }: Har): Promise<Draft> {
  const tasks = await findTasks(context, exchanges);
  return onFirstStack(context, options, (stack) => repairTasks(context, options, stack, tasks, publicUrl));
}

async function draftLive(context: Context, options: RecordOptions): Promise<Draft> {
  if (options.command.length === 0) requireInput();
  const ports = await reservePorts(options.service, options.published);
  const finished: Repaired[] = [];
  let soFar: (() => LiveRecording) | undefined;
  let tasks: Tasks | undefined;
  try {
    return await onFirstStack(context, options, async (stack) => {
      const { exchanges, publicUrl, failure } = await recordLive(context, stack, ports, options.command, (view) => {
        soFar = view;
      });
      tasks = await findTasks(context, exchanges);
      const draft = await repairTasks(context, options, stack, tasks, publicUrl, finished);
      return failure === undefined ? draft : { ...draft, problems: [failure, ...draft.problems] };
    });
  } catch (error) {
    if (context.signal.aborted && soFar !== undefined) {
      const { exchanges, publicUrl } = soFar();
      // A recording without a task leaves nothing to keep.
      tasks ??= await findTasks(context, exchanges).catch(() => undefined);
      if (tasks !== undefined) writeUnchecked(context, options, siteOf(options, publicUrl), tasks, finished);
    }
    throw error;
  } finally {
    ports.close();
  }
}

/** Keeps an interrupted recording. A task whose repair has not ended gets the likeliest choices. */
function writeUnchecked(
  context: Context,
  options: RecordOptions,
  site: Site,
  { tasks }: Tasks,
  finished: readonly Repaired[],
): void {
  const flows = finished.map(({ name, trial }) => ({ name, plan: trial.plan }));
  for (const { requests } of tasks.slice(flows.length)) {
    const plan = firstPlan(stepsFor(requests));
    flows.push({ name: nameOfFlow(plan, tasks, flows), plan });
  }
  writeConfig(context, options, site, flows);
  context.stderr.write('It keeps the recording, but is not checked. Read it before you run it.\n');
}

/** @param flows receives each flow as soon as its repair has ended */
async function repairTasks(
  context: Context,
  options: RecordOptions,
  stack: Stack,
  { tasks, problems }: Tasks,
  publicUrl: string | undefined,
  flows: Repaired[] = [],
): Promise<Draft> {
  const site = siteOf(options, publicUrl);
  const isImported = options.har !== undefined;
  const { progress, finished } = showProgress(context, stack, isImported);
  for await (const flow of repairAll(tasks, { site, tap: stack.tap, isImported, progress })) {
    // The containers were removed under this repair.
    if (context.signal.aborted) break;
    flows.push(flow);
    finished(flow);
  }
  return { site, flows, problems };
}

async function checkOnNewStack(
  context: Context,
  options: RecordOptions,
  flows: readonly Repaired[],
): Promise<Repaired[]> {
  if (flows.length === 0) return [];
  context.stderr.write('Running each flow twice on a new stack\n');
  const project = await openProject(context.folder, options.file, [options.service.name]);
  const nextKey = createKeys();
  return withStack(context, project, othersOf(options), async ({ tap, client }) => {
    const results: Repaired[] = [];
    for (const flow of flows) {
      const { name, recording, trial } = flow;
      const run: Subject['run'] = (plan) => replay(client(tap.connection, {}), tap, name, plan, nextKey(name));
      results.push({ ...flow, trial: await checkTwice({ recording, tap, run }, trial.plan, trial.varying) });
    }
    return results;
  });
}

/** One that does not exist yet. */
function uploadsFolderFor(file: string): string {
  const [stem = ''] = basename(file).split('.');
  const first = `${stem.replace(/[^\w-]/g, '_')}-uploads`;
  for (let count = 1; ; count++) {
    const name = count === 1 ? first : `${first}-${count}`;
    if (lstatSync(join(dirname(file), name), { throwIfNoEntry: false }) === undefined) return name;
  }
}

/** Overwrites nothing: a file may have appeared during the recording. */
function create(file: string, text: string, site: Site, { uploads }: Program): void {
  try {
    writeFileSync(file, text, { flag: 'wx' });
    if (uploads.size > 0) mkdirSync(join(dirname(file), site.uploads));
    for (const [path, { bytes }] of uploads) writeFileSync(join(dirname(file), path), bytes, { flag: 'wx' });
  } catch (error) {
    const message = `The config file cannot be written: ${errorMessage(error)}.`;
    throw new HarnessError({ code: 'bad-usage', message, hint: 'Choose another file with --output.' });
  }
}
