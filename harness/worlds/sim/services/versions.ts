/** Compares the Node.js, PostgreSQL or Redis that an image names with the one of this machine, which would run in its place. */
import { HarnessError } from '#harness/core/util/errors';
import { repositoryOf } from '#harness/core/util/image-choice';
import { findPostgres, findRedis, majorOf } from '../lockstep/requirements.ts';

export type Product = 'Node.js' | 'PostgreSQL' | 'Redis' | 'Valkey';

/** An image that holds a program of which this machine may have a copy. */
export interface NamedProgram {
  readonly product: Product;
  readonly image: string;
}

export interface Comparison {
  /** Such as `PostgreSQL 15.18`. */
  readonly installed: string;
  /** The major version that the image names. Undefined for a tag such as `lts`. */
  readonly major: number | undefined;
  /** `unfit`: a result with it says nothing about the image. `uncertain`: it may be another version, or is an older Node.js image. */
  readonly fit: 'same' | 'uncertain' | 'unfit';
}

/** The images of Node.js are also tagged with the names of their releases. */
const nodeReleases: Readonly<Record<string, number>> = { hydrogen: 18, iron: 20, jod: 22, krypton: 24 };

/** Undefined if this machine has no such program. */
export function compareWithInstalled(named: NamedProgram): Comparison | undefined {
  const { product, image } = named;
  const tag = tagOf(image);
  const own = findInstalled(product, tag);
  if (own === undefined) return undefined;
  const major = product === 'Node.js' ? nodeMajorOf(image) : majorOf(tag);
  const installed = `${own.product} ${own.version}`;
  if (own.product !== product) return { installed, major, fit: 'unfit' };
  if (major === own.major) return { installed, major, fit: 'same' };
  // Node.js rarely removes anything, so a program for an older one runs.
  const mayRun = major === undefined || (product === 'Node.js' && major < own.major);
  return { installed, major, fit: mayRun ? 'uncertain' : 'unfit' };
}

export const tagOf = (image: string): string | undefined => /:([^:/@]+)$/.exec(image.replace(/@.*/, ''))?.[1];

/** Distroless images have it in their name, as in `nodejs22-debian12`. */
function nodeMajorOf(image: string): number | undefined {
  const tag = tagOf(image) ?? '';
  const inName = /(?:^|\/)nodejs-?(\d+)[^/]*$/.exec(repositoryOf(image))?.[1];
  return majorOf(inName ?? tag) ?? nodeReleases[tag.split('-')[0] ?? ''];
}

function findInstalled(product: Product, tag: string | undefined) {
  const { node } = process.versions;
  if (product === 'Node.js') return { product, version: node, major: Number.parseInt(node, 10) };
  try {
    return product === 'PostgreSQL' ? findPostgres(tag) : findRedis(product, tag);
  } catch (error) {
    if (error instanceof HarnessError) return undefined;
    throw error;
  }
}
