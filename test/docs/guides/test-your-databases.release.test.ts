import { provideImages } from '../../examples/images.ts';
import { follow } from './follow.ts';
import { installPackage } from './project.ts';

async function prepare(folder: string): Promise<void> {
  await provideImages(['redis:7']);
  installPackage(folder);
}

follow('test-your-databases.md', prepare);
