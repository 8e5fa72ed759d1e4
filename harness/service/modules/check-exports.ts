/** Asks a module that has started what it exports, so that a mistake there is not reported as a failure of the service. */

import { relative } from 'node:path';
import type { Connection } from '../../core/model/target.ts';
import { HarnessError, Refusal } from '../../core/util/errors.ts';
import { overHttp, sessionOptions } from '../http/session.ts';
import { suggestion } from '../mistakes.ts';
import type { ExpectedExports } from './module.ts';
import type { Loaded } from './protocol.ts';

/** @throws Refusal if the module did not load, or if a function is missing or would never be called */
export async function checkExports(connection: Connection, { file, known, used }: ExpectedExports): Promise<void> {
  const owner = `The module \`${relative('.', file)}\``;
  const loaded = await ask(connection, owner);
  if ('error' in loaded) {
    throw new Refusal(`${owner} failed to load: ${loaded.error}.`, 'Correct it, or install what it imports.');
  }
  const exported = loaded.functions.filter((name) => name !== 'setup');
  const unknown = exported.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    throw new Refusal(
      `${owner} exports the function \`${unknown}\`, which is no operation of its contract.`,
      `${suggestion(unknown, [...known, 'setup'])} If it is a helper, do not export it from this file.`,
    );
  }
  const missing = used.find((name) => !exported.includes(name));
  if (missing !== undefined) {
    throw new Refusal(
      `${owner} does not export the function \`${missing}\`.`,
      `Add \`export const ${missing} = ({ key }) => …\`.`,
    );
  }
  const unused = exported.find((name) => !used.includes(name));
  if (unused !== undefined) {
    throw new Refusal(
      `${owner} exports \`${unused}\` in a way that shows only when it runs, such as \`export *\` or a spread.`,
      `Name it in this file: \`export { ${unused} }\` or \`exports.${unused} = …\`.`,
    );
  }
}

async function ask(connection: Connection, owner: string): Promise<Loaded> {
  const options = { ...sessionOptions('`module`', { timeoutMs: '10s' }), isRead: true };
  const completion = await overHttp(connection, connection.node, options, async ({ get }) => ({
    type: 'ok',
    output: await get('/'),
  }));
  if (completion.type === 'ok') return completion.output as Loaded;
  const message = `${owner} stopped right after it had loaded (${completion.error}).`;
  throw new HarnessError({ code: 'broken', message, hint: 'See its log.' });
}
