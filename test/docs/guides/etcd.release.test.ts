import { provideOfficialImages } from '../../examples/images.ts';
import { follow } from './follow.ts';
import { installPackage } from './project.ts';

follow('../../examples/etcd/README.md', async (folder) => {
  await provideOfficialImages('raft');
  installPackage(folder);
});
