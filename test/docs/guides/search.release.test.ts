import { follow } from './follow.ts';
import { linkPackage } from './project.ts';

follow('../reference/search.md', linkPackage);
