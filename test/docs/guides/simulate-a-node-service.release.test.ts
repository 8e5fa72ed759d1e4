import { join } from 'node:path';
import { vi } from 'vitest';
import { follow } from './follow.ts';
import { copyShop, linkPackage } from './project.ts';

// A replay needs the variables of the recorded run.
vi.stubEnv('BUG', 'idempotency');

follow('simulate-a-node-service.md', (folder) => {
  linkPackage(folder);
  copyShop(join(folder, 'examples/shop'));
});
