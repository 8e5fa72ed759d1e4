import { follow } from './follow.ts';
import { linkPackage } from './project.ts';

follow('../reference/reports.md', linkPackage);
