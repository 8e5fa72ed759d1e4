import { execFileSync } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { provideApplication } from '../../applications/images.ts';
import { provideImages } from '../../examples/images.ts';
import { root } from '../../testing/program.ts';
import { follow } from './follow.ts';

// The project has Kinto's Compose file, and that of a Raft in a subfolder. A fresh copy of the repository is next to it.
follow('../../README.md', async (folder) => {
  await provideApplication('kinto');
  await provideImages(['node:lts-slim']);
  const withoutConfigs = { recursive: true, filter: (path: string) => !path.endsWith('.ts') };
  cpSync(join(root, 'test/applications/kinto'), folder, withoutConfigs);
  cpSync(join(root, 'examples/raft'), join(folder, 'raft'), withoutConfigs);
  const files = execFileSync('git', ['ls-files'], { cwd: root, encoding: 'utf8' }).trim().split('\n');
  for (const file of files)
    if (existsSync(join(root, file))) cpSync(join(root, file), join(folder, '../pitchpole', file));
});
