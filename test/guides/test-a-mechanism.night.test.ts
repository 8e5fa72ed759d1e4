import { provideOfficialImages } from '../examples/images.ts';
import { follow } from './follow.ts';
import { packPackage } from './project.ts';

async function prepare(folder: string): Promise<void> {
  await provideOfficialImages('shop');
  packPackage(folder);
}

follow('test-a-mechanism.md', prepare, ['kv']);
