// Adds Kafka's client library to node_modules for the nightly suite. It is no devDependency, because it and its
// dependencies declare a newer Node.js than pitchpole does, and `npm ci` would warn about that.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { conclude } from './debian.mjs';

const NAME = '@platformatic/kafka';
const VERSION = '1.35.0';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
conclude('the tests of Kafka', ensureClient(), true);

function ensureClient() {
  if (existsSync(`node_modules/${NAME}/package.json`)) return undefined;
  if (process.env.PITCHPOLE_INSTALL === '0')
    return `${NAME} is not installed, and PITCHPOLE_INSTALL=0 forbids installing it`;
  const args = ['install', '--no-save', '--ignore-scripts', `${NAME}@${VERSION}`];
  const { status } = spawnSync('npm', args, { stdio: 'inherit', timeout: 600_000 });
  return status === 0 ? undefined : `\`npm ${args.join(' ')}\` failed`;
}
