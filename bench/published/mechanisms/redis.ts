import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '#test/testing/program';

/** Provides the driver in the version that this package pins. */
export function withRedis(folder: string): void {
  symlinkSync(join(root, 'node_modules/ioredis'), join(folder, 'node_modules/ioredis'));
}
