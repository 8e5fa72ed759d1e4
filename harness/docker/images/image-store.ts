/** The images that pitchpole has made on an engine: which there are, and which no target needs any more. */
import type { ImageRecipe } from '../../core/model/target.ts';
import { type Engine, imageLabel, reasonOf } from '../engine/engine.ts';
import { baseReference, referenceOf } from './images.ts';

export interface StoredImage {
  readonly id: string;
  /** Of the recipe, or `base`. */
  readonly name: string;
  /** Undefined where another image has taken its name. */
  readonly reference: string | undefined;
  readonly bytes: number;
  /** A target would be run from it now. */
  readonly isCurrent: boolean;
}

const layersOf = (recipe: ImageRecipe): readonly ImageRecipe[] => [
  recipe,
  ...(recipe.upon === undefined ? [] : layersOf(recipe.upon)),
];

/** @param recipes those of all targets that there are */
export async function storedImages(engine: Engine, recipes: readonly ImageRecipe[]): Promise<StoredImage[]> {
  const wanted = new Set([baseReference(), ...recipes.flatMap(layersOf).map(referenceOf)]);
  const all = await engine.listImages({ filters: { label: [imageLabel] } });
  // Whoever builds upon one of ours inherits its label.
  const own = all.filter(({ RepoTags }) => (RepoTags ?? []).every((tag) => /^(pitchpole\/|<none>)/.test(tag)));
  const images = own.map(({ Id, RepoTags, Labels, Size }): StoredImage => {
    const references = (RepoTags ?? []).filter((tag) => tag !== '<none>:<none>');
    const current = references.find((reference) => wanted.has(reference));
    const [reference = undefined] = current === undefined ? references : [current];
    return { id: Id, name: Labels?.[imageLabel] ?? '', reference, bytes: Size, isCurrent: current !== undefined };
  });
  return images.sort((a, b) => a.name.localeCompare(b.name) || Number(b.isCurrent) - Number(a.isCurrent));
}

/** Undefined once it is gone; else why the engine keeps it, such as that a container uses it. */
export async function removeImage(engine: Engine, { id, reference = id }: StoredImage): Promise<string | undefined> {
  try {
    await engine.getImage(reference).remove();
    return undefined;
  } catch (error) {
    return reasonOf(error);
  }
}
