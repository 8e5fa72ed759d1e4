import { follow } from './follow.ts';
import { installPackage } from './project.ts';

follow('test-a-library.md', installPackage);
