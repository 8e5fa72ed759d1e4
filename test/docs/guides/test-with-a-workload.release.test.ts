import { pythonImage } from '../../testing/python-image.ts';
import { follow } from './follow.ts';
import { installPackage } from './project.ts';

async function prepare(folder: string): Promise<void> {
  await pythonImage();
  installPackage(folder);
}

follow('test-with-a-workload.md', prepare, ['store']);
