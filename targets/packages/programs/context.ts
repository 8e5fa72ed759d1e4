/** Gives a simulated program its adapter. `parts/target.ts` sets the environment variables. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { adapters } from '../index.ts';
import type { Adapter, Context } from '../parts/adapter.ts';

const { PACKAGE = '', PACKAGE_FOLDER = '', SETTINGS = '{}', OPTIONS = '{}' } = process.env;
const adapter = adapters.find(({ name }) => name === PACKAGE) as Adapter;

export const adapterAs = <Kind extends Adapter>(): Kind => adapter as Kind;

/** All settings of the run. */
export const settings: Context['options'] = JSON.parse(SETTINGS);

export const context: Context = {
  load: createRequire(join(PACKAGE_FOLDER, 'package.json')),
  host: 'server',
  options: JSON.parse(OPTIONS),
};
