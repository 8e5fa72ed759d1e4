/** Chooses between a program of this machine, which is faster and can be shrunk further, and the image that the user named. */
import type { Target } from '#harness/core/model/target';
import type { NodeId } from '#harness/core/model/types';
import { HarnessError } from '#harness/core/util/errors';
import type { LinuxPlan, OwnPlan, ProgramPlan } from './plan.ts';
import { keyOf } from './refusal.ts';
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

/** @throws HarnessError if this machine has another version than an image names, and the image cannot run */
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
    if (plan.kind === 'linux' || plan.named === undefined) continue;
    const { named, choice } = plan;
    const comparison = compareWithInstalled(named);
    const isUnfit = comparison?.fit === 'unfit' && choice !== 'any-version';
    const losesPower = system?.survivesPowerLoss === true && nodes.includes(id);
    if (choice === undefined && (isUnfit || gainsFromImage(named, comparison, losesPower))) {
      const inImage = await imagePlanOf(plan, probe);
      if (!(inImage instanceof HarnessError)) {
        plans[id] = inImage;
        continue;
      }
      if (isUnfit) throw otherVersion(name, plan, named, comparison, inImage);
      absentImages.add(plan.container.image);
    } else if (isUnfit) throw otherVersion(name, plan, named, comparison);
    if (comparison !== undefined && comparison.fit !== 'same')
      standIns[id] = `this machine's ${comparison.installed} in place of ${named.image}`;
  }
  return { plans, standIns, absentImages: [...absentImages] };
}

/** A power cut does not reach the files of this machine's servers. */
function gainsFromImage({ product }: NamedProgram, comparison: Comparison | undefined, losesPower: boolean): boolean {
  if (product === 'Node.js') return false;
  if (comparison === undefined || losesPower) return true;
  return product === 'Redis' && (comparison.major ?? firstRedisWithModules) >= firstRedisWithModules;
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

function otherVersion(
  target: string,
  { service }: OwnPlan,
  { product, image }: NamedProgram,
  { installed, major }: Comparison,
  whyNoImage?: HarnessError,
): HarnessError {
  const wanted = major === undefined ? product : `${product} ${major}`;
  const difference = `\`${target}\` cannot be simulated: \`${service}\` is for ${wanted} (\`${image}\`), but this machine has ${installed}`;
  const toImage =
    whyNoImage === undefined ? 'remove its `entry` or `server` to run the image' : 'make the image available';
  return new HarnessError({
    code: 'missing',
    message:
      whyNoImage === undefined
        ? `${difference}.`
        : `${difference}, and the image cannot run instead. ${whyNoImage.message}`,
    hint: `Install ${wanted}, or ${toImage}. To test with ${installed} anyway, add \`programs: { ${keyOf(service)}: { ignore: ['image'] } }\`.`,
  });
}
