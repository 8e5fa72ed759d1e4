/** The entry point of the script of pages with a trace. The pages of simulated runs do not pay for its code. */
import { start } from './start.ts';
import { TracePanel } from './trace/panel.ts';

void start(TracePanel);
