/** Turns a target and a user's files into the same target with those files, whose patterns are the probes. */
import { createHash } from 'node:crypto';
import type { Deployment } from '../core/model/configuration.ts';
import type { Adaptation, ConfigurationReport } from '../core/model/configuration-report.ts';
import type { System, SystemContainer, Target } from '../core/model/target.ts';
import type { VariantSettings } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import { createCopy, type NodeCopy } from './copy.ts';
import { badUsage, type ConfigRequest, loadFiles } from './files.ts';
import { type PlannedProbe, planProbes } from './probes.ts';
import { asVariables, createMask, secretsIn } from './secrets.ts';
import { setFlag } from './sources.ts';

export interface Configured extends Pick<ConfigurationReport, 'files' | 'adaptations'> {
  readonly target: Target;
  readonly deployment: Deployment;
  readonly copies: readonly NodeCopy[];
  readonly probes: readonly PlannedProbe[];
  /** What a replay needs. It is recorded in each history's header. */
  readonly recorded: RecordedConfig;
  /** The user's files that do not look like this system's. */
  readonly unfamiliar: readonly string[];
  /** Replaces the passwords of the files. */
  mask(text: string): string;
}

export type RecordedConfig = {
  /** As `role=file`. */
  readonly files: readonly string[];
  readonly set: ConfigRequest['set'];
  /** Of all the files' contents. */
  readonly sha256: string;
};

/** @throws HarnessError if a file cannot be used, or if a file or a flag would have no effect */
export function configure(base: Target, request: ConfigRequest): Configured {
  const loaded = loadFiles(request);
  const copies: NodeCopy[] = [];
  const deployment = request.configuration.deploy({
    nodes: request.nodes,
    has: (role) => loaded.given.has(role),
    settingsOf: (role) => loaded.of(role).settings,
    copy(role, node) {
      const copy = createCopy(role, node, loaded.of(role));
      copies.push(copy);
      return copy;
    },
  });
  const roles = [...new Set(copies.map(({ role }) => role))];
  const secrets = roles.flatMap((role) => secretsIn(loaded.of(role)));
  const mask = createMask(secrets);
  refuseWithoutEffect(request, deployment, copies, loaded.given);
  const files = roles.flatMap((role) =>
    loaded
      .of(role)
      .sources.filter(({ hostPath }) => hostPath !== undefined)
      .map(({ name, original }) => ({ role, file: name, sha256: sha256(original) })),
  );
  const recorded: RecordedConfig = {
    files: Object.keys(loaded.paths).map((role) => `${role}=${loaded.of(role).sources[0].name}`),
    set: Object.fromEntries(
      Object.entries(request.set).map(([name, value]) => {
        const masked = mask(String(value));
        return [name, masked === String(value) ? value : masked];
      }),
    ),
    sha256: sha256(files.map((file) => file.sha256).join()),
  };
  const { nodes, guarantees, system, clients, clientRole, prepare, leads, workloads, nemeses } = deployment;
  const parts = defined({ clients, clientRole, prepare, leads, workloads, nemeses });
  const probes = planProbes({ ...base, ...parts }, guarantees);
  const target: Target = {
    ...base,
    ...parts,
    roles: () => nodes,
    defaultNodes: Object.keys(nodes).length,
    reference: { ...base.reference, ...clientSettingsOf(request), systemConfig: recorded },
    system: isolated(system, asVariables(secrets)),
    patterns: [...new Set(probes.map(({ pattern }) => pattern))],
  };
  const adaptations = distinct(copies.map((copy) => [...copy.files.adaptations, ...copy.adaptations]));
  return { target, deployment, copies, probes, recorded, files, adaptations, unfamiliar: loaded.unfamiliar, mask };
}

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

function refuseWithoutEffect(
  { target, nodes }: ConfigRequest,
  { topology, nodes: roles }: Deployment,
  copies: readonly NodeCopy[],
  given: ReadonlySet<string>,
): void {
  if (nodes !== undefined && nodes !== Object.keys(roles).length) {
    throw badUsage(`--nodes ${nodes} does not fit this configuration, which runs as ${topology}.`, 'Remove --nodes.');
  }
  const unused = [...given].find((role) => !copies.some((copy) => copy.role === role));
  if (unused !== undefined) {
    const message = `No node of \`${target}\` has the role \`${unused}\`: this configuration runs as ${topology}.`;
    throw badUsage(message, 'Remove the file or the setting for that role.');
  }
  for (const { settings, files, whyAdapted } of copies) {
    const assigned = settings.filter((setting) => files.placeOf(setting).file === setFlag);
    for (const setting of assigned) {
      const reason = whyAdapted(setting);
      if (reason !== undefined) throw badUsage(`--set cannot change \`${setting.name}\`: ${reason}.`, 'Remove it.');
    }
  }
}

function clientSettingsOf({ configuration: { clientSettings = {} }, set }: ConfigRequest): VariantSettings {
  const entries = Object.entries(clientSettings).map(([name, fallback]) => {
    const given = set[name] ?? fallback;
    // `--set acks=1` is parsed as a number, although the setting also takes `all`.
    const value = typeof fallback === 'string' ? String(given) : given;
    if (typeof value === typeof fallback) return [name, value] as const;
    throw badUsage(`The setting \`${name}\` does not take \`${value}\`.`, `Give a value such as ${fallback}.`);
  });
  return Object.fromEntries(entries);
}

/** The network has no way out, so an address that an adaptation missed is not contacted either. */
function isolated(system: System, secrets: Readonly<Record<string, string>>): System {
  const masked = (container: SystemContainer): SystemContainer => ({
    ...container,
    environment: { ...container.environment, ...secrets },
  });
  return { ...system, isolated: true, container: (...args) => masked(system.container(...args)) };
}

/** One entry for a change that every node's copy has, in the order of the files' lines. Additions come last. */
function distinct(byCopy: readonly (readonly Adaptation[])[]): Adaptation[] {
  const byChange = new Map<string, Adaptation>();
  for (const adaptations of byCopy) {
    const counts = new Map<string, number>();
    for (const adaptation of adaptations) {
      // The new text is not in the key, because it may name the node.
      const change = JSON.stringify({ ...adaptation, to: undefined });
      counts.set(change, (counts.get(change) ?? 0) + 1);
      const key = `${change} ${counts.get(change)}`;
      if (!byChange.has(key)) byChange.set(key, adaptation);
    }
  }
  const files = [...new Set(byCopy.flat().map(({ file }) => file))];
  const position = ({ line }: Adaptation): number => line ?? Number.MAX_SAFE_INTEGER;
  return [...byChange.values()].sort(
    (a, b) => files.indexOf(a.file) - files.indexOf(b.file) || position(a) - position(b),
  );
}
