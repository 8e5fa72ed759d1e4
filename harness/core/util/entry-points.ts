/**
 * The files behind `pitchpole` and its subpaths. A config file imports them by name and must get this copy of the package,
 * whatever is installed beside it. The config loader, the container bundler and mutation testing all resolve them here.
 */

const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
const apiFile = (name: string): URL => new URL(`../../../api/${name}.${extension}`, import.meta.url);

export const entryPoints: Readonly<Record<string, URL>> = {
  pitchpole: apiFile('index'),
  'pitchpole/generators': apiFile('generators'),
  'pitchpole/sim': apiFile('sim'),
  'pitchpole/test': apiFile('test'),
};
