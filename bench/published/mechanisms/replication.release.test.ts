import { join } from 'node:path';
import { replaceIn } from '#test/docs/guides/project';
import { outside } from './outside.ts';
import { withRedis } from './redis.ts';

function withoutWait(folder: string): void {
  replaceIn(join(folder, 'pitchpole.config.ts'), /.*redis\.wait.*/, '');
  withRedis(folder);
}

outside('examples/replicas', withRedis, { 'passes with true promises': {} });
outside('examples/replicas', withoutWait, { 'loses writes without WAIT': { fails: 'replicas/async-loss' } });
