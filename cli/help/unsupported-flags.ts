/** The options of `maelstrom test` that pitchpole does not support, each with a hint on what to do instead. */
import { Option } from 'commander';
import { HarnessError } from '../../harness/core/util/errors.ts';

const noMachines = 'Remove it: nodes run as local processes.';
const recorded = 'Remove it: the history records every message between servers. Use --out to choose its folder.';

export const unsupportedOptions: Readonly<Record<string, string>> = {
  '--log-net-send': recorded,
  '--log-net-recv': recorded,
  '-n, --node <name>': 'Use --node-count to set the number of nodes.',
  '--nodes-file <file>': 'Use --node-count to set the number of nodes.',
  '--username <name>': noMachines,
  '--password <text>': noMachines,
  '--strict-host-key-checking': noMachines,
  '--no-ssh': noMachines,
  '--ssh-private-key <file>': noMachines,
  '--leave-db-running': 'Remove it: nodes always stop at the end of the run. Their logs are kept.',
  '--logging-json': 'Use --json or --reporter json.',
};

/** @throws HarnessError for the first unsupported option that was given */
export function refuseMaelstromOnly(given: Readonly<Record<string, unknown>>): void {
  for (const [flags, hint] of Object.entries(unsupportedOptions)) {
    const { long, negate } = new Option(flags);
    const value = given[new Option(flags).attributeName()];
    // Commander sets `ssh` to true if `--no-ssh` is absent.
    if (value === undefined || (negate && value === true)) continue;
    throw new HarnessError({ code: 'bad-usage', message: `The Maelstrom option ${long} is not supported.`, hint });
  }
}
