/** Data that is not ours to distribute: the specification, and other projects' histories. CONTRIBUTING.md says what it holds. */
import { pathToFileURL } from 'node:url';

const chosen = process.env.PITCHPOLE_SHARED;

export const sharedFolder: URL = chosen ? pathToFileURL(`${chosen}/`) : new URL('../../../shared/', import.meta.url);
export const specification = new URL('spec/mechanism-specifications.md', sharedFolder);
