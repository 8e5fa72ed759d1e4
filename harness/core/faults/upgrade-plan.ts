/** Which nodes the `upgrade` nemesis moves to which image. */
import type { JsonObject, NodeId } from '../model/types.ts';
import { HarnessError } from '../util/errors.ts';
import { assignImages, containersOf, parseImages, servicesOf } from '../util/image-choice.ts';
import { optionReaders } from '../util/options.ts';

const { refuse, stringOption } = optionReaders('nemesis');

/**
 * @param images the current image of each node
 * @returns undefined if the options name no image
 * @throws HarnessError if they name a service that is not a node, or if it is unclear which nodes are meant
 */
export function upgradePlan(
  options: JsonObject,
  images: Readonly<Record<NodeId, string>>,
  roles: Readonly<Record<NodeId, string>>,
): ReadonlyMap<NodeId, string> | undefined {
  const { image = '' } = options;
  if (image === '') return undefined;
  const choices =
    parseImages(image) ?? refuse('image', image, 'Give an image, or images by service: {"api": "shop:2.0"}.');
  const role = stringOption(options, 'role', undefined);
  const nodes = Object.fromEntries(Object.entries(images).filter(([id]) => role === undefined || roles[id] === role));
  const ids = Object.keys(nodes);
  if (ids.length === 0) return new Map();
  const unknown = choices.find(({ service }) => service !== undefined && containersOf(service, ids).length === 0);
  if (unknown !== undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `\`upgrade\` names \`${unknown.service}\`, which is not a node${role === undefined ? '' : ` with the role \`${role}\``}.`,
      hint: `Use one of ${servicesOf(ids).join(', ')}. To upgrade a helper, add it to \`nodes\`. To run a job from the new image, use \`--image\`.`,
    });
  }
  return assignImages(choices, { nodes }, ({ service, image }) => `image: { '${service}': '${image}' }`);
}
