/** What `--help` and `run --help` print without `--all`. Each fits in 24 lines of 80 columns, together with the next prompt. */

export const waysIn = `Your application, in the folder of its Compose file:
  $ pitchpole run -- npm test
Your own mechanism, such as a Raft, a lock or a rate limiter:
  $ pitchpole new kv --implements consensus
  $ pitchpole run kv`;

export const purpose = 'Test distributed systems and applications under faults.';

export const mainScreen = `Usage: pitchpole <command> [options]

${purpose}

${waysIn}

Commands:
  run      Run fault-injection tests
  new      Create a config file for your own mechanism or service
  record   Create a config file from the requests to your application
  replay   Repeat one run and write a detailed report
  serve    Browse stored runs in a web browser
  check    Check history files for consistency violations
  list     List targets, patterns, workloads, nemeses, checkers and presets
  explain  Describe a pattern, nemesis, workload or checker
  doctor   Check which features and faults work on this machine

All commands:          pitchpole --help --all
Options of a command:  pitchpole <command> --help
`;

export const runScreen = `Usage: pitchpole run [options] [service or test...] [-- command]

Test your application for races and half-done work, next to its Compose file:
  $ pitchpole run -- npm test
  $ pitchpole run --budget 5m -- pytest tests/api
Test your own mechanism, after \`pitchpole new kv --implements consensus\`:
  $ pitchpole run kv
  $ pitchpole run kv/generated --search 10m
Without a command or a config file, it runs the built-in tests in the simulator.

Options:
  --list               Print the points or scenarios, without trying them
  --budget <time>      Limit races and all-or-nothing together, or each scenario
  --point <id>         Try only this point, such as one race (application)
  --scenario <name>    Run only this scenario (mechanism)
  --seeds <count>      Run each scenario with this many seeds (mechanism)
  -w, --world <world>  Run in containers (docker) or in the simulator (sim)
  --build              Build the images of the Compose file first
  --last-failed        Re-run only the failures of the last run
  --reporter <name>    Report as list, line, json, junit, html or github
  --config <file>      Use this config file (default: pitchpole.config.ts)

All options, and the tests that they apply to: pitchpole run --help --all
`;
