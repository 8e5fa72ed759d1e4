import { provideOfficialImages } from '../../examples/images.ts';
import { follow } from './follow.ts';
import { installPackage } from './project.ts';

follow('test-a-cluster.md', async (folder) => {
  await provideOfficialImages('raft');
  installPackage(folder);
});
