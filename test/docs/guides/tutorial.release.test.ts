import { provideOfficialImages } from '../../examples/images.ts';
import { follow } from './follow.ts';
import { installPackage } from './project.ts';

async function prepare(folder: string): Promise<void> {
  await provideOfficialImages('raft');
  installPackage(folder);
}

follow('tutorial.md', prepare);
