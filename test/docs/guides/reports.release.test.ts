import { follow } from './follow.ts';
import { linkPackage } from './project.ts';

follow('reports.md', linkPackage);
