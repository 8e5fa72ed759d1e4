import { follow } from './follow.ts';
import { installPackage } from './project.ts';

follow('mutants.md', installPackage);
