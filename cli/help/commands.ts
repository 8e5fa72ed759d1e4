/** All commands under their headings, in the order of `pitchpole --help --all`. */
import { analysisCommands, claimCommands, debugCommands } from './analysis.ts';
import type { Commands } from './command.ts';
import { historyCommands, resultCommands } from './results.ts';
import { infoCommands, maelstromCommands, testCommands } from './running.ts';

export const commandGroups: Readonly<Record<string, Commands>> = {
  'Create and run tests': testCommands,
  'Debug a failure': debugCommands,
  'View results': resultCommands,
  'Work with history files': historyCommands,
  'Analyze in depth': analysisCommands,
  'Look up and set up': infoCommands,
  'Special uses': { ...maelstromCommands, ...claimCommands },
};
