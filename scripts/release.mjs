// Starts the release suite or the soak job in scripts/release. This file is JavaScript so that it can install the dependencies of a fresh clone.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));

if (!existsSync('node_modules')) {
  const { status } = spawnSync('npm', ['ci'], { stdio: 'inherit', timeout: 600_000 });
  if (status !== 0) {
    console.error('`npm ci` failed or took more than 10 minutes. Run it yourself, and then try again.');
    process.exit(1);
  }
}

const { register } = await import('tsx/esm/api');
register();
await import('./release/main.ts');
