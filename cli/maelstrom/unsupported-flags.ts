/** Options of `maelstrom test` that pitchpole does not have, each with what to use in its place (Jepsen's and its own). */
import { Option } from 'commander';
import { HarnessError } from '../../harness/core/util/errors.ts';

const noMachines = 'Leave it out: nodes are processes on this machine.';
const recorded =
  "Leave it out: every message between servers lies in the run's history, which `--out` says where to put.";

export const refusedOptions: Readonly<Record<string, string>> = {
  '--log-net-send': recorded,
  '--log-net-recv': recorded,
  '-n, --node <name>': 'Say how many nodes there are with --node-count.',
  '--nodes-file <file>': 'Say how many nodes there are with --node-count.',
  '--username <name>': noMachines,
  '--password <text>': noMachines,
  '--strict-host-key-checking': noMachines,
  '--no-ssh': noMachines,
  '--ssh-private-key <file>': noMachines,
  '--leave-db-running': 'Leave it out: no process outlives its run. What the nodes logged does.',
  '--logging-json': 'Use --json, or --reporter json.',
};

/** @throws HarnessError for the first of them that was given. */
export function refuseMaelstromOnly(given: Readonly<Record<string, unknown>>): void {
  for (const [flags, hint] of Object.entries(refusedOptions)) {
    const { long, negate } = new Option(flags);
    const value = given[new Option(flags).attributeName()];
    // `--no-ssh` is how `ssh` is false; where it is not given, it is true.
    if (value === undefined || (negate && value === true)) continue;
    throw new HarnessError({ code: 'bad-usage', message: `${long} is an option of Maelstrom alone.`, hint });
  }
}
