/** All commands, under the headings of `pitchpole --help`. */
import { analysisCommands, debugCommands } from './analysis.ts';
import type { Commands } from './command.ts';
import { historyCommands, resultCommands } from './results.ts';
import { infoCommands, testCommands } from './running.ts';

export const commandGroups: Readonly<Record<string, Commands>> = {
  'Run tests': testCommands,
  'Debug a failure': debugCommands,
  'View results': resultCommands,
  'Work with history files': historyCommands,
  'Analyze in the simulator': analysisCommands,
  'Look up and set up': infoCommands,
};
