/** The commands that create and run tests, and those that show and prepare what can be run. */

import type { Option } from 'commander';
import {
  type Help,
  optionsOf,
  type SettingName,
  settingNames,
  settingsNotFor,
  table,
} from '../../controller/options/options.ts';
import { type Commands, config, json, option, repeatable, settings } from './command.ts';
import { runScreen } from './first-screens.ts';
import { refusedFlags } from './refused-flags.ts';
import { unsupportedOptions } from './unsupported-flags.ts';

/** A setting under its heading. A hidden one is still accepted. */
const grouped = (name: SettingName, isHidden: boolean, help?: Help): Option[] =>
  optionsOf(name, help).map((flag) => flag.helpGroup(`${table[name].group}:`).hideHelp(flag.hidden || isHidden));

const hiddenInTest: readonly SettingName[] = ['image', 'keepCluster', 'offline', 'allowAddress'];
/** The settings that `test` does not have. Its `-w` is the workload, as in Maelstrom. */
const notInTest: readonly SettingName[] = [
  'world',
  'workload',
  'systemConfig',
  'workers',
  'bail',
  ...settingsNotFor('process').filter((name) => !hiddenInTest.includes(name)),
];

const helpInTest: Partial<Record<SettingName, Help>> = {
  duration: {
    about: 'Apply the load for this long, such as 30s. Alias: --time-limit, in seconds',
    fallbackText: '10s',
  },
  rate: { fallbackText: '50' },
  concurrency: { fallbackText: 'four per node, and at least 10' },
  nodes: { about: 'Start this many nodes. Alias: --node-count', fallbackText: '5' },
  nemesis: {
    about: 'Inject this kind of fault repeatedly, such as partition. Separate several names with commas',
    fallbackText: 'no faults',
  },
  faultPlan: {
    about: 'Inject the faults of a preset (none, light, moderate, severe), a JSON file or inline JSON',
    fallbackText: 'no faults',
  },
  seeds: { about: 'Run with this many seeds, and stop at the first failure. Alias: --test-count', fallbackText: '1' },
};

export const testCommands: Commands = {
  new: {
    summary: 'Create a config file for your databases, mechanism or service',
    details:
      'Without a name, saves the settings for the databases of your Compose file. Otherwise writes pitchpole.config.ts for a service that runs in containers, with example requests to adapt. For rate-limit, retry, circuit-breaker, bulkhead, cache, lock, batch and fan-out, it writes a Node.js module and its config instead, unless you give --image, --compose, --port or --nodes. It never overwrites a file.',
    argument: ['[name]', 'The name of the service, in lowercase letters, digits and hyphens'],
    options: [
      option('--image <image>', 'Run the nodes from this image (default: the name of the service)'),
      repeatable('--compose <file>', 'Take the containers from this Compose file instead of an image'),
      option('--port <port>', 'Send requests to this container port (default: the port in the Compose file, or 8080)'),
      option(
        '--nodes <nodes>',
        'Start this many nodes (default: 1, or as many as the mechanism needs). With --compose, name the services that receive faults, separated by commas (default: all long-running ones)',
      ),
      option(
        '--implements <mechanism>',
        "Test the service against this mechanism's failure patterns, such as consensus, lock or rate-limit. For a plain store, give key-value or queue, and for SQL transactions postgres or mysql",
      ).argParser((mechanism, earlier?: string) => (earlier === undefined ? mechanism : `${earlier},${mechanism}`)),
      option(
        '--client <language>',
        'Also write a client program in go, rust, java or python, for a protocol other than HTTP. It tests consensus, or the workload register',
      ),
      option(
        '--workload <name>',
        'Start from this workload: actions (your own requests and invariants), register, append, set, deliveries or bank (default: actions with --compose, otherwise register)',
      ),
      ...settings('writes', 'maxLoss', 'maxDowntime', 'clientCert'),
    ],
    examples: [
      'pitchpole new --max-loss 5s --max-downtime 40s',
      'pitchpole new kv --implements consensus',
      'pitchpole new kv --client go',
      'pitchpole new limiter --implements rate-limit',
      'pitchpole new db --implements postgres --image postgres:17',
      'pitchpole new shop --compose compose.yaml',
      'pitchpole new store --image registry.example/store:1.4 --nodes 3',
      'pitchpole new shop --compose compose.yaml --compose compose.test.yaml --nodes api,db',
    ],
    load: async () => (await import('../commands/new.ts')).create,
  },
  record: {
    summary: 'Create a config file from the requests to your application',
    details:
      'Starts the Compose stack, serves its published ports on loopback, and turns the requests that pass into flows. It replays and repairs each flow until it does what was recorded, and checks that twice on a new stack. It never overwrites a file. To test a suite without flows, use `pitchpole run -- <command>`.',
    argument: [
      '[command...]',
      'After `--`: a command that sends requests to a published port or to $BASE_URL (default: you use a browser, and press Enter)',
    ],
    options: [
      repeatable('--compose <file>', 'Use this Compose file (default: COMPOSE_FILE, or the file in this folder)'),
      option('--har <file>', 'Take the requests from this HAR file. Its hosts are never contacted'),
      option('--port <port>', 'Send requests to this container port (default: the port in the Compose file)'),
      option('--name <name>', 'Give the service this name (default: that of the folder)'),
      option('--output <file>', 'Write this file (default: pitchpole.config.ts)'),
      ...settings('offline'),
    ],
    examples: ['pitchpole record', 'pitchpole record -- npm run test:api', 'pitchpole record --har checkout.har'],
    load: async () => (await import('../commands/record.ts')).record,
  },
  run: {
    summary: 'Run fault-injection tests',
    details:
      'Beside a Compose file and without a config file, or with --compose, it tests the databases of that stack. With a command after `--`, it starts the Compose stack of this folder or the service of the config file, runs the command, and tests its requests for races and half-done work. Otherwise it runs the tests (patterns) of the services in the config file and of the built-in targets.',
    argument: [
      '[filter...]',
      'Targets or patterns to run, steps files (`*.yaml`), `systems` for all real systems, `libraries` for all npm libraries, or `packages` for the npm packages that are installed on demand (default: all that run in the chosen world, except the libraries and packages)',
    ],
    options: [
      config,
      option('--show-config', 'Print the value and origin of every setting, and exit'),
      option('--resume [run]', 'Continue an interrupted simulator run (default: the latest one)'),
      ...settingNames.flatMap((name) => grouped(name, table[name].group === 'Maelstrom programs')),
    ],
    table: refusedFlags,
    firstScreen: runScreen,
    examples: [
      'pitchpole run --compose compose.yaml --max-loss 5s --max-downtime 40s',
      'pitchpole run --budget 5m -- npm test',
      'pitchpole run kv --list',
      'pitchpole run kv/split-brain --seeds 10',
      'pitchpole run stale-read.steps.yaml --seeds 50',
      'pitchpole run',
      'pitchpole run consensus --seeds 50',
      'pitchpole run consensus/split-brain -w docker',
      'pitchpole run redis --system-config redis.conf --set appendfsync=always',
      'pitchpole run --seed 0x5eed1a7e --reporter line --reporter junit',
      'pitchpole run --last-failed',
    ],
    load: async () => (await import('../commands/run.ts')).runTests,
  },
};

export const maelstromCommands: Commands = {
  test: {
    summary: 'Test a program that speaks the Maelstrom protocol',
    details:
      'Starts one local process per node, routes their messages through a simulated network, and checks the history. It accepts the command lines of `maelstrom test`. Docker is not needed.',
    argument: ['[argument...]', 'Arguments to pass to the program'],
    options: [
      option('-w, --workload <name>', 'Use this workload, such as echo, broadcast or kafka (default: lin-kv)'),
      ...optionsOf('bin', { fallbackText: 'none, required' }),
      config,
      ...settingNames
        .filter((name) => name !== 'bin' && !notInTest.includes(name))
        .flatMap((name) => grouped(name, hiddenInTest.includes(name), helpInTest[name])),
      // These are parsed only so that the error can name an alternative.
      ...Object.keys(unsupportedOptions).map((flags) => option(flags, '').hideHelp()),
    ],
    examples: [
      'pitchpole test -w echo --bin ./echo --node-count 1 --time-limit 10',
      'pitchpole test -w broadcast --bin ./broadcast --node-count 25 --time-limit 20 --rate 100 --latency 100',
      'pitchpole test -w lin-kv --bin ./kv --nemesis partition',
    ],
    load: async () => (await import('../commands/test.ts')).test,
  },
};

export const infoCommands: Commands = {
  list: {
    summary: 'List targets, patterns, workloads, nemeses, checkers and presets',
    details:
      'Targets are systems under test, and patterns are their tests. Workloads generate operations, nemeses inject faults, and checkers verify histories. Presets are ready-made fault plans. The definitions of your config file are included.',
    argument: ['[kind]', 'List only targets, patterns, workloads, nemeses, checkers or presets (default: everything)'],
    options: [config, json, option('--reporter <name>', '').choices(['list', 'json']).hideHelp()],
    examples: ['pitchpole list targets', 'pitchpole list nemeses', 'pitchpole list --json'],
    load: async () => (await import('../commands/list.ts')).list,
  },
  explain: {
    summary: 'Describe a pattern, nemesis, workload, checker or anomaly',
    details:
      'For a pattern, shows what it tests and the commands that run it. For the others, shows their options and an example.',
    argument: ['<name>', 'A name from `pitchpole list`'],
    options: [config],
    examples: [
      'pitchpole explain consensus/split-brain',
      'pitchpole explain partition',
      'pitchpole explain lost-write',
    ],
    load: async () => (await import('../commands/explain.ts')).explain,
  },
  doctor: {
    summary: 'Check which features and faults work on this machine',
    details: 'Tries Docker and each way of injecting faults, and says how to fix what is missing.',
    argument: ['[target]', "Also check that this target's images are available"],
    options: [
      config,
      option('--clean', 'Remove the containers, networks and volumes that dead runs left behind'),
      ...settings('offline'),
      json,
    ],
    examples: ['pitchpole doctor', 'pitchpole doctor etcd', 'pitchpole doctor --clean'],
    load: async () => (await import('../commands/doctor.ts')).doctor,
  },
  'in-container': {
    summary: 'Run a simulation inside one Linux container',
    details:
      "The simulator runs PostgreSQL and Redis only on Linux with glibc and a C compiler. On any other machine, put `in-container` before the command. The container has Debian's servers, your environment variables and the current folder, but no network.",
    argument: ['<command...>', 'A pitchpole command with its options'],
    passesOptions: true,
    options: [],
    examples: ['pitchpole in-container run -w sim', 'pitchpole in-container replay'],
    load: async () => (await import('../commands/in-container.ts')).inContainer,
  },
  images: {
    summary: 'Build, list or prune the container images of targets',
    details:
      '`build` builds the images in advance; otherwise a run builds those that it needs. `list` shows the images that pitchpole built. `prune` removes those that no target uses any more.',
    argument: ['<action...>', 'build, list or prune, optionally followed by targets (default: all targets)'],
    options: [config, ...settings('offline'), json],
    examples: ['pitchpole images build kafka postgres', 'pitchpole images list', 'pitchpole images prune'],
    load: async () => (await import('../commands/images.ts')).images,
  },
};
