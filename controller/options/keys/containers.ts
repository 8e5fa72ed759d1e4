/** The keys of a container and of an image. */

import { checkedElsewhere, mapOf, oneOf, type Shape, shapeOf } from '#harness/config-keys';
import type {
  CopyMount,
  FileMount,
  HealthCheck,
  Hook,
  HostMount,
  ImageBuild,
  RestartPolicy,
  SystemContainer,
  VolumeMount,
} from '#harness/core/model/stack/container';
import { runtimeKeys } from '#harness/core/model/stack/runtime-options';
import type { ImageRecipe, OfficialImage } from '#harness/core/model/target';
import type { TargetInput } from '#targets/catalogue/define';

/** Containers come from functions, which are called with the default nodes and settings. */
export function unknownContainerKeys(target: TargetInput): string[] {
  const { name, system, reference } = target;
  if (system === undefined) return [];
  try {
    const nodes = Object.keys(target.roles(target.defaultNodes));
    return [
      ...nodes.flatMap((node) => container(system.container(node, nodes, reference), `${name}.container`)),
      ...mapOf(container)(system.helpers?.(nodes, reference), `${name}.helpers`),
    ];
  } catch {
    // The target's own run reports this, and the other targets must still run.
    return [];
  }
}

export const imageRecipe: Shape = shapeOf<ImageRecipe>({
  upon: (value, path) => imageRecipe(value, path),
  official: shapeOf<OfficialImage>({ repositories: 0, program: 0, prepare: 0 }),
  name: 0,
  packages: 0,
  backports: 0,
  published: 0,
  jars: 0,
  conda: 0,
  go: 0,
  wheels: 0,
  npm: 0,
  prepare: 0,
  atVersion: 0,
});

const mount = oneOf({
  from: shapeOf<HostMount>({ from: 0, to: 0, writable: 0, secret: 0 }),
  copy: shapeOf<CopyMount>({ copy: 0, to: 0, writable: 0, secret: 0, maxBytes: 0 }),
  volume: shapeOf<VolumeMount>({ volume: 0, to: 0, writable: 0, noCopy: 0, subpath: 0 }),
  content: shapeOf<FileMount>({ content: 0, to: 0, writable: 0, secret: 0, mode: 0, uid: 0, gid: 0 }),
});
const hook = shapeOf<Hook>({ command: 0, environment: 0, user: 0, workingFolder: 0 });
const imageBuild = shapeOf<ImageBuild>({
  context: 0,
  dockerfile: 0,
  inline: 0,
  target: 0,
  args: 0,
  compose: checkedElsewhere,
});
const health = shapeOf<HealthCheck>({
  command: 0,
  disabled: 0,
  every: 0,
  within: 0,
  retries: 0,
  startPeriod: 0,
  startInterval: 0,
});
const restartPolicy = shapeOf<RestartPolicy>({ on: 0, maxAttempts: 0 });
const sharedVolumes = shapeOf<NonNullable<SystemContainer['volumesFrom']>[number]>({ node: 0, writable: 0 });

const container = shapeOf<SystemContainer>({
  image: 0,
  pull: 0,
  pullAfter: 0,
  platform: 0,
  build: imageBuild,
  command: 0,
  entrypoint: 0,
  environment: 0,
  unsetVariables: 0,
  hostname: 0,
  aliases: 0,
  ports: 0,
  extraPorts: 0,
  dataFolder: 0,
  dataFolderCandidates: 0,
  mounts: mount,
  volumesFrom: sharedVolumes,
  user: 0,
  workingFolder: 0,
  memory: 0,
  cpus: 0,
  pids: 0,
  dockerDefaults: 0,
  internal: 0,
  healthCheck: health,
  after: 0,
  conditions: 0,
  once: 0,
  mayFail: 0,
  isRecreatedByCompose: 0,
  address: 0,
  restart: restartPolicy,
  stopSignal: 0,
  stopTimeout: 0,
  postStart: hook,
  preStop: hook,
  init: 0,
  tty: 0,
  stdinOpen: 0,
  runtimeOptions: shapeOf<Record<string, 0>>(Object.fromEntries(runtimeKeys.map((key) => [key, 0]))),
  notices: 0,
  resolvedWith: checkedElsewhere,
  origin: checkedElsewhere,
});
