import { execFileSync } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { vi } from 'vitest';
import { provideApplication } from '../applications/images.ts';
import { root } from '../testing/program.ts';
import { follow } from './follow.ts';

// `record` leaves the login of requests.sh out of the config file.
vi.stubEnv('KINTO_USER', 'tester');
vi.stubEnv('KINTO_PASSWORD', 'example-password');

// The project has Kinto's Compose file, and a fresh copy of the repository is next to it.
follow('../../README.md', async (folder) => {
  await provideApplication('kinto');
  cpSync(join(root, 'test/applications/kinto'), folder, { recursive: true, filter: (path) => !path.endsWith('.ts') });
  const files = execFileSync('git', ['ls-files'], { cwd: root, encoding: 'utf8' }).trim().split('\n');
  for (const file of files)
    if (existsSync(join(root, file))) cpSync(join(root, file), join(folder, '../pitchpole', file));
});
