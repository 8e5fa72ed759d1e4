/** The entry point of the script of pages without a trace. */
import { start } from './start.ts';

void start();
