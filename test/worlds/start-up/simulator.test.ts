import { script } from '#harness/worlds/sim/node/conformance/testing/scripts';
import { scripted } from '#harness/worlds/sim/programs/testing/bed';
import { createProgramWorld } from '#harness/worlds/sim/programs/world';
import { type CreateWorld, testFirstStart, testStartUp } from './cases.ts';

const createWorld: CreateWorld = (options, scripts) => {
  const programs = Object.entries(scripts).map(([id, settings]) => [
    id,
    { program: script(settings.source), settings },
  ]);
  return createProgramWorld(options, { programs: Object.fromEntries(programs), clients: scripted(() => {}) });
};

testStartUp(createWorld);
testFirstStart(createWorld);
