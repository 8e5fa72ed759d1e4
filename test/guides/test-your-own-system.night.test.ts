import { pythonImage } from '../testing/python-image.ts';
import { follow } from './follow.ts';
import { packPackage } from './project.ts';

async function prepare(folder: string): Promise<void> {
  await pythonImage();
  packPackage(folder);
}

follow('test-your-own-system.md', prepare, ['store']);
