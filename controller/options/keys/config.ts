/** The keys of a config file that no `define…` function refuses. */

import { checkedElsewhere, type Fields, mapOf, shapeOf, strictShapeOf } from '#harness/config-keys';
import type { Nemesis } from '#harness/core/faults/cluster';
import type { FaultExclusion, FaultModel } from '#harness/core/faults/fault-model';
import type { StubEffect } from '#harness/core/model/stack/stub';
import type { BackgroundWork, Membership, System, Workload } from '#harness/core/model/target';
import { memoized } from '#harness/core/util/memoized';
import { suggestion } from '#harness/service/mistakes';
import type { Service } from '#harness/service/service';
import type { ComposeSystem } from '#harness/worlds/compose/compose-file';
import type { TargetInput } from '#targets/catalogue/define';
import type { Definitions, KnownFailure } from '#targets/catalogue/definitions';
import type { Target } from '#targets/catalogue/flaws';
import { imageRecipe, unknownContainerKeys } from './containers.ts';
import { checker, faultPlan, pattern, scenarioOf } from './patterns.ts';
import { clients } from './workloads.ts';

/**
 * A sentence for each key that nothing reads.
 *
 * @throws HarnessError if to ignore a key would change what passes
 */
export const configWarnings = memoized(({ targets = [], workloads, nemeses }: Definitions): readonly string[] => [
  ...new Set([
    ...targets.flatMap(unknownTargetKeys),
    ...targets.flatMap(unknownContainerKeys),
    ...workload(workloads, 'workloads'),
    ...nemesis(nemeses, 'nemeses'),
  ]),
]);

export const knownFailure = strictShapeOf<KnownFailure>({ pattern: 0, until: 0, because: 0, anomaly: 0, finding: 0 });

/** A service's patterns and clients are made from its definition, so a key is named where the user wrote it. */
function unknownTargetKeys(target: TargetInput & { readonly definition?: Service }): string[] {
  const { name, definition } = target;
  if (definition === undefined) return shapeOf<Target>(targetFields)(target, name);
  const {
    definition: _,
    patterns: _patterns,
    optionalPatterns: _optional,
    clients: _clients,
    workloads: _workloads,
    ...rest
  } = target;
  return [
    ...shapeOf<Target>(targetFields)(rest, name),
    ...scenarioOf(Object.keys(definition.clients ?? {}))(definition.scenario, `${name}.scenario`),
    ...unknownSettings(definition),
    ...mapOf(faultPlan)(definition.faults, `${name}.faults`),
    ...checker(definition.checkers, `${name}.checkers`),
    ...clients(definition.clients, `${name}.clients`),
    ...Object.entries(definition.stubs ?? {}).flatMap(([host, stub]) =>
      effects(stub.effects, `${name}.stubs.${host}.effects`),
    ),
  ];
}

/** A service without a `reference` has not said which settings its containers read. */
function unknownSettings({ name, reference = {}, scenario }: Service): string[] {
  const known = Object.keys(reference);
  if (known.length === 0) return [];
  return Object.keys({ ...scenario?.settings, ...scenario?.varied?.settings })
    .filter((key) => !known.includes(key))
    .map(
      (key) =>
        `\`${name}.scenario\` has the setting \`${key}\`, which is not in \`reference\`. ${suggestion(key, known)}`,
    );
}

const effects = mapOf(shapeOf<Exclude<StubEffect, string>>({ undoes: 0 }));
const nemesis = shapeOf<Nemesis>({
  name: 0,
  about: 0,
  needs: 0,
  actsOnStubs: 0,
  options: 0,
  validate: 0,
  inject: 0,
});
const workloadKeys = shapeOf<NonNullable<Workload['keys']>>({ count: 0, of: 0 });
const workload = shapeOf<Workload>({
  name: 0,
  about: 0,
  model: 0,
  generator: 0,
  keys: workloadKeys,
  routedBy: 0,
  effects: 0,
  sabotages: 0,
  opening: 0,
  final: 0,
  finalTimeout: 0,
  checkers: 0,
});
const system = shapeOf<System & ComposeSystem>({
  image: imageRecipe,
  images: imageRecipe,
  isHeavy: 0,
  recordCalls: 0,
  holdsOutput: 0,
  groups: checkedElsewhere,
  survivesPowerLoss: 0,
  isolated: 0,
  stubs: checkedElsewhere,
  container: 0,
  changes: checkedElsewhere,
  helpers: 0,
  clientProgram: checkedElsewhere,
  programs: 0,
  inspect: 0,
  ready: 0,
  assemble: 0,
  control: 0,
  services: 0,
  replicas: 0,
  describe: 0,
});

const targetFields: Fields<Target> = {
  system,
  clients,
  backgroundWork: shapeOf<BackgroundWork>({ name: 0, progress: 0, anyNode: 0 }),
  membership: shapeOf<Membership>({ first: 0, request: 0, answer: 0, shown: 0 }),
  faultModel: shapeOf<FaultModel>({ excludes: strictShapeOf<FaultExclusion>({ faults: 0, role: 0, because: 0 }) }),
  nemeses: nemesis,
  workloads: workload,
  patterns: pattern,
  optionalPatterns: pattern,
  configuration: checkedElsewhere,
  name: 0,
  kind: 0,
  label: 0,
  worlds: 0,
  install: 0,
  download: 0,
  untested: 0,
  roles: 0,
  defaultNodes: 0,
  withNodes: 0,
  clientRole: 0,
  reference: 0,
  passesSettingsOn: 0,
  node: 0,
  prepare: 0,
  leads: 0,
  progress: 0,
  hasCaughtUp: 0,
  invariants: 0,
  marks: 0,
  facts: 0,
  checkers: 0,
};
