import { provideOfficialImages } from '../../examples/images.ts';
import { follow } from './follow.ts';
import { linkPackage } from './project.ts';

follow('test-transactions.md', async (folder) => {
  await provideOfficialImages('payouts');
  linkPackage(folder);
});
