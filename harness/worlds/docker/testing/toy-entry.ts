/** The node program for the toy target. */
import { runNode } from '../entry.ts';
import { toyNode } from './toy.ts';

runNode(toyNode);
