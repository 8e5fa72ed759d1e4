/** The entry point of the container bundle for the built-in mechanisms. */
import { targets } from '../targets/index.ts';
import { startNode } from './start-node.ts';

startNode(targets);
