/** The config file for the databases of a Compose file. */

import { relative, resolve } from 'node:path';
import type { Context } from '../../controller/context.ts';
import { forAll } from '../../controller/databases/options.ts';
import { resolveSettings } from '../../controller/options/options.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { composeFile } from '../../harness/worlds/compose/compose-file.ts';
import { quoted } from './templates.ts';

/** @throws HarnessError if there is no Compose file that can be run, or a flag is invalid */
export async function databasesConfigText({ folder, variables }: Context, flags: object): Promise<string> {
  const { findComposeFiles, refuseInvalid } = await import('../../controller/databases/index.ts');
  const resolved = resolveSettings({ ...flags }, {}, {});
  refuseInvalid(resolved);
  const { compose, writes, maxLoss = { [forAll]: 'none' }, maxDowntime, clientCert } = resolved.settings;
  const files = compose?.map((file) => resolve(folder, file)) ?? findComposeFiles(folder, variables)?.files;
  if (files === undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: 'This folder has no Compose file.',
      hint: 'Name one with --compose, or give the name of your own service, as in `pitchpole new kv`.',
    });
  }
  composeFile(files).services();
  const lines = [
    `compose: ${listOf(files.map((file) => relative(folder, file)))},`,
    writes === undefined ? "// writes: { acks: '1' }, // how the application writes" : `writes: ${objectOf(writes)},`,
    `maxLoss: ${budgetOf(maxLoss)}, // what one fault may lose: 'none', the writes of a time such as '5s', or 'any'`,
    maxDowntime === undefined
      ? "// maxDowntime: '40s', // how long one fault may stop all writes"
      : `maxDowntime: ${budgetOf(maxDowntime)},`,
    ...(clientCert === undefined ? [] : [`clientCert: ${listOf(clientCert)},`]),
  ];
  return `import { defineConfig } from 'pitchpole';

export default defineConfig({
${lines.map((line) => `  ${line}`).join('\n')}
});
`;
}

const listOf = (items: readonly string[]): string => `[${items.map(quoted).join(', ')}]`;

function objectOf(values: object): string {
  const keyOf = (name: string): string => (/^[a-z]\w*$/i.test(name) ? name : quoted(name));
  const entries = Object.entries(values).map(([name, value]) => `${keyOf(name)}: ${quoted(String(value))}`);
  return `{ ${entries.join(', ')} }`;
}

function budgetOf(budget: Readonly<Record<string, string>>): string {
  const general = budget[forAll];
  return general !== undefined && Object.keys(budget).length === 1 ? quoted(general) : objectOf(budget);
}
