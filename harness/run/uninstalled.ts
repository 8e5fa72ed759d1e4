import which from 'which';
import type { ImageRecipe, Target } from '../core/model/target.ts';
import { HarnessError } from '../core/util/errors.ts';

const imageTools = [
  ['jars', 'mvn'],
  ['conda', 'micromamba'],
  ['go', 'go'],
  ['wheels', 'pip3'],
  ['npm', 'npm'],
] as const;

/** Whether the package managers that build the target's image are on the PATH. */
export const hasImageTools = ({ system }: Pick<Target, 'system'>, path = process.env.PATH ?? ''): boolean =>
  imageTools.every(
    ([source, tool]) => !uses(system?.image, source) || which.sync(tool, { path, nothrow: true }) !== null,
  );

const uses = (recipe: ImageRecipe | undefined, source: keyof ImageRecipe): boolean =>
  recipe !== undefined && (recipe[source] !== undefined || uses(recipe.upon, source));

/** @throws HarnessError with the install command if a dependency of the target is missing. */
export function refuseUninstalled({ name, install }: Pick<Target, 'name' | 'install'>): void {
  const command = install?.();
  if (command === undefined) return;
  throw new HarnessError({
    code: 'missing',
    message: `\`${name}\` is not installed here.`,
    hint: `Run \`${command}\`, then try again.`,
  });
}
