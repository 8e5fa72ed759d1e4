/** Chooses between a program of this machine, which is faster and can be shrunk further, and the image that the user named. */
import { resolve } from 'node:path';
import type { Target } from '#harness/core/model/target';
import type { NodeId } from '#harness/core/model/types';
import { HarnessError } from '#harness/core/util/errors';
import { imageOf } from '../node/fs/image.ts';
import type { LinuxPlan, OwnPlan, ProgramPlan } from './plan.ts';
import { keyOf } from './refusal.ts';
import { describeStaleOutput } from './stale-output.ts';
import { type Comparison, compareWithInstalled, type NamedProgram } from './versions.ts';

export interface ChosenPrograms {
  readonly plans: Readonly<Record<NodeId, ProgramPlan>>;
  /** See `Provenance.standIns`. */
  readonly standIns: Readonly<Record<NodeId, string>>;
  /** The images that would have run if they could be had. */
  readonly absentImages: readonly string[];
}

/** Resolves to the reason why the simulator cannot run this image here, if there is one. */
export type ImageProbe = (plan: LinuxPlan) => Promise<HarnessError | undefined>;

/** From this version on, the entry point of Redis's image loads modules, such as those for JSON and search. */
const firstRedisWithModules = 8;

/** @throws HarnessError if neither this machine's program nor the image can run */
export async function choosePrograms(
  { name, system }: Pick<Target, 'name' | 'system'>,
  given: ChosenPrograms['plans'],
  nodes: readonly NodeId[],
  probe: ImageProbe,
): Promise<ChosenPrograms> {
  const plans = { ...given };
  const standIns: Record<NodeId, string> = {};
  const absentImages = new Set<string>();
  for (const [id, plan] of Object.entries(given)) {
    if (plan.kind === 'linux') continue;
    const { named, choice } = plan;
    const comparison = named && compareWithInstalled(named);
    const misfit = choice === 'any-version' ? undefined : misfitOf(plan, comparison);
    const losesPower = system?.survivesPowerLoss === true && nodes.includes(id);
    const triesImage = choice === undefined && (misfit !== undefined || gainsFromImage(named, comparison, losesPower));
    const inImage = triesImage ? await imagePlanOf(plan, probe) : undefined;
    if (inImage !== undefined && !(inImage instanceof HarnessError)) {
      plans[id] = inImage;
      continue;
    }
    if (misfit !== undefined) throw refusalOf(name, plan.service, misfit, inImage);
    if (triesImage) absentImages.add(plan.container.image);
    if (named !== undefined && comparison !== undefined && comparison.fit !== 'same')
      standIns[id] = `this machine's ${comparison.installed} in place of ${named.image}`;
  }
  return { plans, standIns, absentImages: [...absentImages] };
}

/** Why a result with this machine's program would say nothing about the image. */
interface Misfit {
  readonly problem: string;
  readonly remedy: string;
}

function misfitOf(plan: OwnPlan, comparison: Comparison | undefined): Misfit | undefined {
  const { service, named } = plan;
  if (named !== undefined && comparison?.fit === 'unfit') {
    const wanted = comparison.major === undefined ? named.product : `${named.product} ${comparison.major}`;
    const problem = `\`${service}\` is for ${wanted} (\`${named.image}\`), but this machine has ${comparison.installed}`;
    return { problem, remedy: `Install ${wanted}` };
  }
  if (plan.kind !== 'node' || plan.choice !== undefined) return undefined;
  const { settings, main } = plan.options;
  const stale = describeStaleOutput(imageOf(settings), resolve(main.cwd ?? settings.root, main.entry));
  return stale === undefined
    ? undefined
    : { problem: `in \`${service}\`, ${stale}`, remedy: 'Compile the application again' };
}

/** A power cut does not reach the files of this machine's servers. */
function gainsFromImage(
  named: NamedProgram | undefined,
  comparison: Comparison | undefined,
  losesPower: boolean,
): boolean {
  if (named === undefined || named.product === 'Node.js') return false;
  if (comparison === undefined || losesPower) return true;
  return named.product === 'Redis' && (comparison.major ?? firstRedisWithModules) >= firstRedisWithModules;
}

async function imagePlanOf(plan: OwnPlan, probe: ImageProbe): Promise<LinuxPlan | HarnessError> {
  try {
    const inImage = plan.inImage();
    return (await probe(inImage)) ?? inImage;
  } catch (error) {
    if (error instanceof HarnessError && error.code !== 'interrupted') return error;
    throw error;
  }
}

function refusalOf(
  target: string,
  service: string,
  { problem, remedy }: Misfit,
  whyNoImage?: HarnessError,
): HarnessError {
  const [outcome, toImage] =
    whyNoImage === undefined
      ? ['.', 'remove its `entry` or `server` to run the image']
      : [`, and the image cannot run instead. ${whyNoImage.message}`, 'make the image available'];
  return new HarnessError({
    code: 'missing',
    message: `\`${target}\` cannot be simulated: ${problem}${outcome}`,
    hint: `${remedy}, or ${toImage}. To test this machine's version anyway, add \`programs: { ${keyOf(service)}: { ignore: ['image'] } }\`.`,
  });
}
