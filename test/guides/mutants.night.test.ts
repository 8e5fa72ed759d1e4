import { follow } from './follow.ts';
import { packPackage } from './project.ts';

follow('mutants.md', packPackage);
