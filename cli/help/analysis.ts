/** The commands that investigate one failure, and those that explore a target with many simulated runs. */
import { type Commands, config, databases, flaw, json, option, scenario, setting, settings } from './command.ts';

const variant = option(
  '--variant <variant>',
  'Run the `buggy` or the `fixed` variant of a pattern that has flaws. `flawed` is an alias of `buggy` (default: buggy)',
);
const threads = setting('workers', { about: 'Use this many threads' });
const at = option(
  '--at <moment>',
  'Stop at a simulated time such as 2.5s, a step such as step7, or an operation such as op17 (default: the violation)',
);
const storedHistory = '.pitchpole/runs/20260101-120000/consensus-split-brain.stale-read.buggy.jsonl';

export const debugCommands: Commands = {
  replay: {
    summary: 'Repeat one run and write a detailed report',
    details:
      'In the simulator, the same seed gives the same history, and every message is recorded. Containers run in real time, so the same faults are injected but the result may differ.',
    argument: [
      '<pattern|history>',
      'A pattern (requires --seed), or the history file of a run. If that run had a command after `--`, give it again',
    ],
    takesCommand: true,
    options: [
      config,
      ...databases,
      option('--seed <seed>', 'Use this seed, as printed by `pitchpole run`'),
      option(
        '--episode <number>',
        'Repeat this round of a generated history until it fails, for at most --duration (default: 10m)',
      ),
      option(
        '--seeds <count>',
        'Play the stored steps of a generated history on this many fresh clusters, each with other timings, and count the failures',
      ),
      ...setting('workers', { about: 'With --seeds, play this many clusters at once' }),
      flaw,
      scenario,
      variant,
      ...setting('world', { fallbackText: 'the world of the history file, or sim' }),
      ...settings('nodes', 'duration', 'rate', 'concurrency', 'workload', 'nemesis', 'faultPlan', 'stopEarly'),
      ...settings('set', 'systemConfig', 'image', 'build', 'offline', 'allowAddress', 'allowSuiteFailure', 'out'),
      option(
        '--break-at <time|op>',
        "Stop in Node's inspector at a simulated time such as 2.5s, or at an operation such as op17",
      ),
      option(
        '--inspect-port <port>',
        'Open the inspector on this loopback port, or on a free one with 0 (default: 9229)',
      ),
      option('--log-calls <node>', 'Print the system calls of this simulated Linux program to stderr'),
      json,
    ],
    examples: [
      'pitchpole replay kv/split-brain --scenario leader-paused --seed 0x5eed1a7e',
      'pitchpole replay consensus/split-brain --variant buggy --seed 0x5eed1a7e',
      `pitchpole replay ${storedHistory}`,
      `pitchpole replay ${storedHistory} -w docker`,
      'pitchpole replay kv-generated.jsonl --seeds 50',
      'pitchpole replay shop/actions-kill --seed 0x5eed1a7e -w sim --break-at op17',
    ],
    load: async () => (await import('../commands/replay.ts')).replay,
  },
  inspect: {
    summary: "Show each node's stacks and files at one moment of a run (simulator only)",
    details:
      'Replays a run of Linux programs, PostgreSQL or Redis up to that moment. Prints the goroutines, JVM threads or native stacks of each node, and copies its data folder. Secrets are masked in the stacks, but not in the copied files.',
    argument: ['<history>', 'The history file of a simulated run'],
    options: [
      config,
      ...databases,
      at,
      option('--node <node>', 'Show only this node (default: all)'),
      ...settings('image', 'offline', 'out'),
      json,
    ],
    examples: ['pitchpole inspect kv-generated.jsonl', 'pitchpole inspect kv-generated.jsonl --at step7 --node n2'],
    load: async () => (await import('../commands/replay.ts')).inspect,
  },
  debug: {
    summary: 'Stop a node at one moment of a run, for gdb (simulator only)',
    details:
      'Replays a run of Linux programs, PostgreSQL or Redis up to that moment, and prints the command that attaches gdb. Simulated time does not pass while the node is stopped.',
    argument: ['<history>', 'The history file of a simulated run'],
    options: [
      config,
      ...databases,
      at,
      option('--node <node>', 'Debug this node (required)'),
      option('--process <number>', "Debug this one of the node's processes, as the command lists them (default: 1)"),
      ...settings('image', 'offline'),
    ],
    examples: [
      'pitchpole debug kv-generated.jsonl --node n2',
      'pitchpole debug kv-generated.jsonl --node n2 --at 2.5s',
    ],
    load: async () => (await import('../commands/replay.ts')).debug,
  },
  shrink: {
    summary: 'Reduce a failing run to a minimal one (simulator only)',
    details:
      'Removes operations, faults and nodes for as long as the same anomaly still occurs. A generated history loses rounds and steps instead, even one from containers. The result is a history file that `pitchpole replay` can repeat.',
    argument: ['<pattern|history>', 'A pattern, or the history file of a failing run'],
    options: [
      config,
      ...databases,
      option('--seed <seed>', 'Shrink the run with this seed (default: the first seed that fails)'),
      flaw,
      scenario,
      variant,
      option(
        '--limit <time>',
        'Stop shrinking after this long (default: 10s, 1m for a service, 90s or more for a generated history)',
      ),
      option('--no-futures', 'Skip the search for when the failure became inevitable, as is always done for a service'),
      ...settings('out'),
      json,
    ],
    examples: ['pitchpole shrink consensus/split-brain --seed 0x5eed1a7e', `pitchpole shrink ${storedHistory}`],
    load: async () => (await import('../commands/shrink.ts')).shrink,
  },
};

export const analysisCommands: Commands = {
  crash: {
    summary: 'Try a fault at each call of a service, or power loss at each disk operation',
    details:
      'For a service, records the calls that each action causes between the containers. At each call it kills the caller, loses the reply, and holds the request while a second one runs, and then checks the invariants. For a pattern, repeats one simulated run with a power cut at a different disk operation each time. Both report the points that fail.',
    argument: [
      '<service|pattern>',
      'A service with actions, or the pattern that provides the nodes and the load. Its own faults are not injected',
    ],
    options: [
      config,
      flaw,
      option('--seed <seed>', 'Use this seed for all runs (default: 1)'),
      option(
        '--points <count>',
        'Try at most this many points: the likeliest of a service (default: all), or evenly spread ones for each variant of a pattern (default: 500)',
      ),
      ...settings('point', 'action', 'budget', 'list', 'keepGoing'),
      ...setting('world', {
        about: 'Run the service in containers (docker) or in the simulator (sim)',
        fallbackText: 'docker if the service has containers',
      }),
      ...settings('image', 'build', 'shard', 'reporter', 'out', 'results', 'keep'),
      option('--alone', 'Cut the power only on the node that performs the disk operation (default: on all nodes)'),
      option('--flip-bits', 'Flip one bit of the written data in each run, instead of cutting the power'),
      ...settings('variant', 'nodes', 'duration', 'rate', 'concurrency', 'workload'),
      ...setting('faultPlan', {
        about: 'Also inject the faults of a preset, a JSON file or inline JSON',
        fallbackText: 'no other faults',
      }),
      ...threads,
      ...settings('json'),
    ],
    examples: [
      'pitchpole crash shop',
      'pitchpole crash shop -w sim',
      'pitchpole crash shop --action order --budget 5m',
      'pitchpole crash shop --list',
      'pitchpole crash shop --point order/api/lose-reply/db:COMMIT',
      'pitchpole crash consensus/unsynced-log --seed 1',
      'pitchpole crash consensus/log-compaction --variant fixed --alone --points 5000',
      'pitchpole crash log/corruption --flip-bits',
    ],
    load: async () => (await import('../commands/crash.ts')).crash,
  },
  stability: {
    summary: 'Find overloads that outlast their cause (simulator only)',
    details:
      "Looks for metastable failures: sweeps the load and the duration of a trigger (the pattern's first fault). For each combination, it shows whether the rate of successful operations recovers after the trigger ends.",
    argument: ['<target|pattern>', 'The target or pattern that provides the nodes, the load and the trigger'],
    options: [
      config,
      flaw,
      option('--seed <seed>', 'Use this seed for all runs (default: 1)'),
      option('--trigger <time>', 'Sweep the duration of the trigger up to this time (default: 4s)'),
      option('--watch <time>', 'Allow this long for recovery after the trigger (default: 10s)'),
      ...setting('rate', { about: 'Sweep the load up to twice this many operations per second' }),
      ...setting('nemesis', { about: 'Use this kind of fault as the trigger' }),
      ...setting('faultPlan', { about: 'Use the first fault of this plan as the trigger' }),
      ...settings('variant', 'nodes', 'concurrency', 'workload'),
      ...threads,
      ...settings('json'),
    ],
    examples: ['pitchpole stability retry', 'pitchpole stability proxy/overload-cascade --rate 300 --trigger 8s'],
    load: async () => (await import('../commands/stability.ts')).stability,
  },
  mutate: {
    summary: "Measure how many injected bugs a target's tests detect (simulator only)",
    details:
      "Mutation testing: makes one small change at a time to the target's node code, and runs its patterns until one fails. A mutant that survives points to a missing checker, a missing fault or dead code.",
    argument: ['<target>', 'A target that runs in the simulator'],
    options: [
      config,
      option('--files <path...>', "Mutate only these files and folders (default: the target's own code)"),
      option('--changed [ref]', 'Mutate only the lines changed since a branch or commit (default: the main branch)'),
      option('--min-score <percent>', 'Exit with code 1 if a smaller percentage of the mutants is detected'),
      option('--time-limit <time>', 'Stop after this much wall-clock time, such as 5m (default: no limit)'),
      option('--seed <seed>', 'Start from this seed (default: 1)'),
      option('--seeds <count>', 'Run each scenario with this many seeds (default: 20)'),
      option('--tries <count>', 'Allow this many runs per mutant (default: two per scenario, and at least 30)'),
      ...threads,
      ...settings('out', 'json'),
    ],
    examples: ['pitchpole mutate lock', 'pitchpole mutate store --changed main --min-score 80'],
    load: async () => (await import('../commands/mutate.ts')).mutate,
  },
};

export const claimCommands: Commands = {
  claims: {
    summary: 'Test the claims in "Mechanism Specifications"',
    details:
      'The built-in mechanisms implement that specification. This command tests its statements, and writes an HTML page with the verdict and the evidence for each. A refuted claim does not change the exit code.',
    argument: ['[id...]', 'Test only the claims whose ids start with this (default: all)'],
    options: [
      option('--with <run...>', 'Use these folders of container runs for the claims about real time'),
      option(
        '-o, --output <file>',
        'Write the page to this file (default: .pitchpole/claims.html, or no page if ids are given)',
      ),
      json,
    ],
    examples: ['pitchpole claims', 'pitchpole claims retry/success-formula', 'pitchpole claims tables/recovery'],
    load: async () => (await import('../commands/claims.ts')).claims,
  },
};
