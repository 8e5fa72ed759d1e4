import { follow } from './follow.ts';
import { installPackage } from './project.ts';

follow('test-from-go.md', async (folder) => installPackage(folder));
