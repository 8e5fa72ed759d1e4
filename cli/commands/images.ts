/** `pitchpole images`: a run makes what it needs by itself; here it is made beforehand, looked at and removed. */
import { Chalk } from 'chalk';
import type { ImageRecipe, Target } from '../../harness/core/model/target.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { connectEngine, type Engine, requireEngine } from '../../harness/docker/engine/engine.ts';
import { removeImage, type StoredImage, storedImages } from '../../harness/docker/images/image-store.ts';
import { recipesOf, targetImage } from '../../harness/docker/images/images.ts';
import type { Context } from '../context.ts';
import { openProject } from '../lookup.ts';
import { noSuch } from '../options/values.ts';

interface Flags {
  readonly json?: boolean;
  readonly config?: string;
}

type Action = (context: Context, engine: Engine, chosen: Chosen, json: boolean) => Promise<number>;

interface Chosen {
  /** Of the targets that were named, or of all. */
  readonly recipes: readonly ImageRecipe[];
  readonly all: readonly ImageRecipe[];
  readonly isNamed: boolean;
}

export async function images(
  context: Context,
  [word = '', ...names]: readonly string[],
  { config, json = false }: Flags,
): Promise<number> {
  const action = Object.hasOwn(actions, word) ? actions[word] : undefined;
  if (action === undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `\`pitchpole images\` does not know \`${word}\`.`,
      hint: `Say ${Object.keys(actions).join(', ')}.`,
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
  const made: { readonly name: string; readonly reference: string }[] = [];
  for (const [place, recipe] of recipes.entries()) {
    const began = performance.now();
    const head = `[${place + 1}/${recipes.length}] ${recipe.name}`;
    const reference = await targetImage(recipe, { engine, progress: (text) => stderr.write(`${head}: ${text}\n`) });
    made.push({ name: recipe.name, reference });
    if (!json) stdout.write(`${head}  ${reference}  ${((performance.now() - began) / 1000).toFixed(1)} s\n`);
  }
  if (json) stdout.write(`${JSON.stringify({ images: made }, null, 2)}\n`);
  return 0;
};

const list: Action = async ({ stdout }, engine, chosen, json) => {
  const found = await ofChosen(engine, chosen);
  const { dim } = new Chalk({ level: stdout.colors });
  const rows = found.map((image) => `${lineOf(image)}${image.isCurrent ? '' : dim('  not needed any more')}\n`);
  if (json) stdout.write(`${JSON.stringify({ images: found }, null, 2)}\n`);
  else stdout.write(rows.length === 0 ? 'There are none: a run makes what it needs.\n' : rows.join(''));
  return 0;
};

const prune: Action = async ({ stdout }, engine, chosen, json) => {
  const outdated = (await ofChosen(engine, chosen)).filter(({ isCurrent }) => !isCurrent);
  const results: (StoredImage & { readonly stays?: string })[] = [];
  for (const image of outdated) {
    const stays = await removeImage(engine, image);
    results.push(stays === undefined ? image : { ...image, stays });
    if (!json) stdout.write(`${lineOf(image)}  ${stays === undefined ? 'removed' : `stays: ${stays}`}\n`);
  }
  if (json) stdout.write(`${JSON.stringify({ images: results }, null, 2)}\n`);
  else if (outdated.length === 0) stdout.write('Nothing to remove: every image is needed.\n');
  return results.some(({ stays }) => stays !== undefined) ? exitCodes.broken : 0;
};

const actions: Readonly<Record<string, Action>> = { build, list, prune };

async function ofChosen(engine: Engine, { all, recipes, isNamed }: Chosen): Promise<readonly StoredImage[]> {
  const names = new Set(recipes.map(({ name }) => name));
  return (await storedImages(engine, all)).filter(({ name }) => !isNamed || names.has(name));
}

const lineOf = ({ name, reference, id, bytes }: StoredImage): string =>
  `${name.padEnd(12)}  ${(reference ?? id.replace('sha256:', '').slice(0, 12)).padEnd(35)}  ${String(Math.round(bytes / 1e6)).padStart(5)} MB`;
