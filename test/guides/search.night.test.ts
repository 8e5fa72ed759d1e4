import { follow } from './follow.ts';
import { linkPackage } from './project.ts';

follow('search.md', linkPackage);
