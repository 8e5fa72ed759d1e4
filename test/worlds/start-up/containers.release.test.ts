import type { System, SystemContainer } from '#harness/core/model/target';
import { connectEngine } from '#harness/worlds/docker/engine/engine';
import { baseImage } from '#harness/worlds/docker/images/images';
import { createDockerWorld } from '#harness/worlds/docker/world';
import { type CreateWorld, type Script, testFirstStart, testStartUp } from './cases.ts';

const createWorld: CreateWorld = async (options, scripts) => {
  const image = await baseImage({ engine: connectEngine() });
  const container = (id: string): SystemContainer => {
    const { source, ...setting } = scripts[id] as Script;
    return { ...setting, image, command: ['node', '-e', `${source};`] };
  };
  const helpers = Object.keys(scripts).filter((id) => !(id in options.roles));
  const system: System = {
    ...options.target.system,
    container,
    helpers: () => Object.fromEntries(helpers.map((id) => [id, container(id)])),
  };
  return createDockerWorld({
    ...options,
    target: { ...options.target, system },
    powerCuttable: scripts.api?.dataFolder !== undefined,
  });
};

testStartUp(createWorld);
testFirstStart(createWorld);
