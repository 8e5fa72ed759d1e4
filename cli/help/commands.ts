/** What `pitchpole --help` shows: the two ways to start, and all commands under their headings. */
import { analysisCommands, debugCommands } from './analysis.ts';
import type { Commands } from './command.ts';
import { historyCommands, resultCommands } from './results.ts';
import { infoCommands, testCommands } from './running.ts';

export const introduction = `Test distributed systems and applications under faults.

Your own mechanism, such as a Raft, a lock or a rate limiter:
  $ pitchpole new kv --implements consensus
  $ pitchpole run

Your application, in the folder of its Compose file:
  $ pitchpole record -- npm test
  $ pitchpole run`;

export const commandGroups: Readonly<Record<string, Commands>> = {
  'Create and run tests': testCommands,
  'Debug a failure': debugCommands,
  'View results': resultCommands,
  'Work with history files': historyCommands,
  'Analyze in depth': analysisCommands,
  'Look up and set up': infoCommands,
};
