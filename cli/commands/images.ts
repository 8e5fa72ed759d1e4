/** `pitchpole images`: builds images in advance, lists them and prunes them. A run builds missing images itself. */
import { Chalk } from 'chalk';
import type { Context } from '../../controller/context.ts';
import { openProject } from '../../controller/lookup.ts';
import { noSuch } from '../../controller/options/values.ts';
import { formatDuration } from '../../harness/core/measure/format.ts';
import type { ImageRecipe } from '../../harness/core/model/target.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { connectEngine, type Engine, requireEngine } from '../../harness/worlds/docker/engine/engine.ts';
import { removeImage, type StoredImage, storedImages } from '../../harness/worlds/docker/images/image-store.ts';
import { recipesOf, targetImage } from '../../harness/worlds/docker/images/images.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';

interface Flags {
  readonly json?: boolean;
  readonly config?: string;
}

type Action = (context: Context, engine: Engine, selection: Selection, json: boolean) => Promise<number>;

interface Selection {
  /** The recipes of the named targets, or of all targets if none is named. */
  readonly recipes: readonly ImageRecipe[];
  readonly all: readonly ImageRecipe[];
  readonly isNamed: boolean;
}

export async function images(
  context: Context,
  [actionName = '', ...names]: readonly string[],
  { config, json = false }: Flags,
): Promise<number> {
  const action = Object.hasOwn(actions, actionName) ? actions[actionName] : undefined;
  if (action === undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `Unknown action \`${actionName}\` for \`pitchpole images\`.`,
      hint: `Use one of: ${Object.keys(actions).join(', ')}.`,
    });
  }
  const { targets } = (await openProject(context.folder, config)).registry;
  const unknown = names.find((name) => !Object.hasOwn(targets, name));
  if (unknown !== undefined) throw noSuch('target', unknown, Object.keys(targets), 'no-match');
  const recipes = (name: string): readonly ImageRecipe[] => recipesOf((targets[name] as Target).system);
  const all = [...new Set(Object.keys(targets).flatMap(recipes))];
  const engine = connectEngine();
  await requireEngine(engine);
  const isNamed = names.length > 0;
  return action(context, engine, { all, isNamed, recipes: isNamed ? names.flatMap(recipes) : all }, json);
}

const build: Action = async ({ stdout, stderr }, engine, { recipes }, json) => {
  const built: { readonly name: string; readonly reference: string }[] = [];
  for (const [index, recipe] of recipes.entries()) {
    const began = performance.now();
    const head = `[${index + 1}/${recipes.length}] ${recipe.name}`;
    const reference = await targetImage(recipe, { engine, progress: (text) => stderr.write(`${head}: ${text}\n`) });
    built.push({ name: recipe.name, reference });
    if (!json) stdout.write(`${head}  ${reference}  ${formatDuration((performance.now() - began) * 1e6)}\n`);
  }
  if (json) stdout.write(`${JSON.stringify({ images: built }, null, 2)}\n`);
  return 0;
};

const list: Action = async ({ stdout }, engine, selection, json) => {
  const found = await selectedImages(engine, selection);
  const { dim } = new Chalk({ level: stdout.colors });
  const rows = found.map((image) => `${lineOf(image)}${image.isCurrent ? '' : dim('  unused')}\n`);
  if (json) stdout.write(`${JSON.stringify({ images: found }, null, 2)}\n`);
  else stdout.write(rows.length === 0 ? 'No images. A run builds the images that it needs.\n' : rows.join(''));
  return 0;
};

const prune: Action = async ({ stdout }, engine, selection, json) => {
  const outdated = (await selectedImages(engine, selection)).filter(({ isCurrent }) => !isCurrent);
  const results: (StoredImage & { readonly stays?: string })[] = [];
  for (const image of outdated) {
    const stays = await removeImage(engine, image);
    results.push(stays === undefined ? image : { ...image, stays });
    if (!json) stdout.write(`${lineOf(image)}  ${stays === undefined ? 'removed' : `not removed: ${stays}`}\n`);
  }
  if (json) stdout.write(`${JSON.stringify({ images: results }, null, 2)}\n`);
  else if (outdated.length === 0) stdout.write('Nothing to remove: every image is in use.\n');
  return results.some(({ stays }) => stays !== undefined) ? exitCodes.broken : 0;
};

const actions: Readonly<Record<string, Action>> = { build, list, prune };

async function selectedImages(engine: Engine, { all, recipes, isNamed }: Selection): Promise<readonly StoredImage[]> {
  const names = new Set(recipes.map(({ name }) => name));
  return (await storedImages(engine, all)).filter(({ name }) => !isNamed || names.has(name));
}

const lineOf = ({ name, reference, id, bytes }: StoredImage): string =>
  `${name.padEnd(12)}  ${(reference ?? id.replace('sha256:', '').slice(0, 12)).padEnd(35)}  ${String(Math.round(bytes / 1e6)).padStart(5)} MB`;
