/** Makes a target from an adapter: one pattern for any version, and one for each published bug. */
import { crashes } from '#checkers/availability/crashes';
import { defineService } from '#harness/assembly/define-service';
import { seconds } from '#harness/core/model/define';
import type { ServiceProgram } from '#harness/core/model/stack/service-program';
import type { Scenario } from '#harness/core/model/target';
import type { VariantSettings } from '#harness/core/model/types';
import { defined } from '#harness/core/util/defined';
import type { FailurePattern, Target } from '../../catalogue/flaws.ts';
import { atomicFile } from '../workloads/atomic-file.ts';
import { commands } from '../workloads/commands.ts';
import { jobQueue } from '../workloads/job-queue.ts';
import { lock } from '../workloads/lock.ts';
import type { PackageWorkload } from '../workloads/workload.ts';
import type { Adapter, PublishedBug } from './adapter.ts';
import { faultMix } from './faults.ts';
import { folderOf, install, type Versions } from './install.ts';

const workloads: Readonly<Record<Adapter['workload'], PackageWorkload>> = {
  'job-queue': jobQueue,
  lock,
  commands,
  'atomic-file': atomicFile,
};

/** Both keep every write that they have acknowledged. */
const servers: Readonly<Record<NonNullable<Adapter['server']>, ServiceProgram>> = {
  postgres: { server: 'postgres', environment: { POSTGRES_HOST_AUTH_METHOD: 'trust' } },
  redis: { server: 'redis', args: ['--appendonly', 'yes', '--appendfsync', 'always'] },
};

export function targetOf(adapter: Adapter): Target {
  const { version, peers, server, bugs = [] } = adapter;
  const { guarantee, programs, actions, invariants, http } = workloads[adapter.workload];
  // A slash would end the target's part of a pattern ID.
  const name = adapter.name.replace('@', '').replace('/', '-');
  const defaults = Object.entries(variedOf(adapter)).map(([setting, [first = null]]) => [setting, first]);
  const service = defineService({
    name,
    ...defined({ actions, invariants, http }),
    programs: (variant) => programsOf(adapter, variant),
    nodes: [...Object.keys(programs), ...(server === undefined ? [] : ['server'])],
    clientNodes: ['app'],
    reference: { version, ...peers, ...Object.fromEntries(defaults) },
  });
  const scenario = scenarioOf(adapter, `${name}/actions`);
  const anyVersion: FailurePattern = {
    id: `${name}/${adapter.workload}`,
    title: `${adapter.name} under faults`,
    card: { section: `https://www.npmjs.com/package/${adapter.name}`, symptoms: `This must hold: ${guarantee}` },
    worlds: ['sim'],
    controls: [{ name: adapter.workload, about: `${adapter.name} ${version}, or the version of --set`, scenario }],
  };
  return {
    ...service,
    passesSettingsOn: true,
    download: (variant, how) => install(versionsOf(adapter, variant), how),
    patterns: [anyVersion, ...bugs.map((bug) => patternOf(name, bug, scenario))],
  };
}

const versionsOf = ({ name, peers = {} }: Adapter, variant: VariantSettings): Versions => ({
  [name]: String(variant.version),
  ...Object.fromEntries(Object.keys(peers).map((peer) => [peer, String(variant[peer])])),
});

function programsOf(adapter: Adapter, variant: VariantSettings): Record<string, ServiceProgram> {
  const { programs, helpers } = workloads[adapter.workload];
  const supporting = { ...helpers, ...defined({ server: adapter.server && servers[adapter.server] }) };
  const environment = {
    PACKAGE: adapter.name,
    PACKAGE_FOLDER: folderOf(versionsOf(adapter, variant)),
    SETTINGS: JSON.stringify(variant),
    OPTIONS: JSON.stringify(optionsOf(adapter, variant)),
  };
  const users = Object.entries(programs).map(([name, program]) => [
    name,
    { ...program, environment, after: Object.keys(supporting), restart: adapter.needsRestarts ? 'on-failure' : 'no' },
  ]);
  return { ...Object.fromEntries(users), ...supporting };
}

/** All settings but the versions and those of the workload. */
function optionsOf({ workload, peers }: Adapter, variant: VariantSettings): VariantSettings {
  const own = Object.keys({ version: '', ...peers, ...workloads[workload].varied });
  return Object.fromEntries(Object.entries(variant).filter(([name]) => !own.includes(name)));
}

const variedOf = ({ workload, options }: Adapter) => ({ ...workloads[workload].varied, ...options });

function scenarioOf(adapter: Adapter, workload: string): Scenario {
  const { programs, load } = workloads[adapter.workload];
  return {
    workload,
    ...load,
    duration: seconds(40),
    settle: seconds(1),
    observeEvery: seconds(5),
    faults: [faultMix(Object.keys(programs), adapter.server !== undefined)],
    checkers: [crashes()],
    varied: { settings: variedOf(adapter) },
  };
}

const patternOf = (target: string, bug: PublishedBug, scenario: Scenario): FailurePattern => ({
  id: `${target}/${bug.name}`,
  title: `${target} ${bug.buggy} against ${bug.fixed}`,
  card: { section: bug.source, symptoms: `In ${bug.buggy}, ${bug.about}.`, resolution: `Upgrade to ${bug.fixed}.` },
  worlds: ['sim'],
  flaws: [
    {
      name: bug.name,
      about: bug.about,
      switches: { version: bug.buggy },
      expect: bug.expect,
      scenario: { ...scenario, ...(bug.withoutFaults && { faults: [] }), settings: { version: bug.fixed } },
    },
  ],
});
