import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installShop } from '../../examples/installed.ts';
import { examplesOf } from '../../testing/page.ts';
import { follow } from './follow.ts';
import { copyShop, linkPackage } from './project.ts';

follow('races.md', (folder) => {
  installShop();
  linkPackage(folder);
  copyShop(folder);
  writeFileSync(join(folder, 'pitchpole.config.ts'), examplesOf('races.md')[0] ?? '');
});
