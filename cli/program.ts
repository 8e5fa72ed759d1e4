/**
 * The entry point: which commands there are, and what a person is told when one goes wrong. Each command's own file is
 * loaded only when it is called, so that `--help` is quick.
 */
import { Command, Option } from 'commander';
import type { Context, Work } from './context.ts';
import { refusedOptions } from './maelstrom/unsupported-flags.ts';
import { optionsOf, type SettingName, table } from './options/options.ts';
import { complain } from './output/errors.ts';

/** Runs one command line and returns the exit code; never throws. */
export async function runProgram(words: readonly string[], context: Context): Promise<number> {
  let code = 0;
  const program = describe(context, (work) => async (...given: unknown[]) => {
    code = await (await work())(context, ...given);
  });
  try {
    await program.parseAsync(words, { from: 'user' });
    return code;
  } catch (error) {
    return complain(error, context);
  }
}

type Act = (work: () => Promise<Work<readonly unknown[]>>) => (...given: unknown[]) => Promise<void>;

function describe(context: Context, act: Act): Command {
  const program = new Command('pitchpole')
    .description('Breaks distributed systems on purpose, and proves from their history what held.')
    .version(`pitchpole ${context.version}`, '-V, --version', 'print the version')
    .configureHelp({ showGlobalOptions: false, sortSubcommands: false })
    .configureOutput({
      writeOut: (text) => context.stdout.write(text),
      writeErr: (text) => context.stderr.write(text),
      // `complain` tells errors, once and in one form.
      outputError: () => {},
      getOutHelpWidth: () => context.stdout.columns,
      getErrHelpWidth: () => context.stderr.columns,
    })
    .exitOverride();
  for (const [name, { about, takes, options, examples, work }] of Object.entries(commands)) {
    const command = program
      .command(name)
      .description(about)
      .addHelpText('after', `\nExamples:\n${examples.map((example) => `  $ ${example}`).join('\n')}`)
      .action(act(work as () => Promise<Work<readonly unknown[]>>));
    if (takes !== undefined) command.argument(...takes);
    for (const option of options) command.addOption(option);
  }
  return program;
}

interface CommandRow {
  readonly about: string;
  /** The argument, and what it is where its name does not say it. */
  readonly takes?: readonly [name: string, about?: string];
  /** In the order of the help. */
  readonly options: readonly Option[];
  readonly examples: readonly string[];
  readonly work: () => Promise<Work<never>>;
}

const option = (flags: string, about: string): Option => new Option(flags, about);
const settings = (...names: readonly SettingName[]): Option[] => names.flatMap(optionsOf);

/** What a program's run does not heed, and the workload, whose short flag is Maelstrom's there. */
const notForPrograms: readonly SettingName[] = [
  ...([
    'world',
    'workload',
    'grep',
    'guided',
    'variant',
    'workers',
    'bail',
    'shard',
    'lastFailed',
    'repeat',
    'against',
  ] as const),
];
const programSettings = (Object.keys(table) as SettingName[]).filter((name) => !notForPrograms.includes(name));

/** What Maelstrom has and pitchpole does not: each is refused with what to use, and unseen in the help. */
const maelstromOnly = Object.keys(refusedOptions).map((flags) => option(flags, '').hideHelp());

const config = option('--config <file>', 'the config file (default: pitchpole.config.ts where there is one)');
const flaw = option('--flaw <name>', "which of the pattern's flaws (default: its first)");
const twin = option('--variant <variant>', 'flawed or fixed (default: flawed)');
const independent = option('--independent', 'every value is [key value], as of jepsen.independent');
const mapAction = option(
  '--map-action <name=action>',
  "Rename an action to one of the model's, such as write-set=add. Can be repeated.",
).argParser((value, previous: readonly string[] = []) => [...previous, value]);
const json = option('--json', 'print one JSON document');

const commands: Readonly<Record<string, CommandRow>> = {
  run: {
    about: 'run failure patterns: each must convict its flawed variant and acquit the fixed one',
    takes: ['[filter...]', 'targets, patterns, or `systems` for all real systems; all where none is given'],
    options: [
      ...settings(...(Object.keys(table) as SettingName[])),
      config,
      option('--resume [run]', 'go on with a run of the simulator that was stopped (default: the newest of them)'),
      option('--show-config', 'print every setting and where it came from, and run nothing'),
    ],
    examples: [
      'pitchpole run',
      'pitchpole run consensus --seeds 50',
      'pitchpole run consensus/split-brain -w docker',
      'pitchpole run --seed 0x5eed1a7e --reporter line --reporter junit',
      'pitchpole run --resume',
    ],
    work: async () => (await import('./commands/run.ts')).run,
  },
  test: {
    about: 'run a program of your own, as `maelstrom test` does and with its options: the same as `run -w process`',
    takes: ['[word...]', 'more words for the program'],
    options: [
      option('-w, --workload <name>', 'what the clients do (default: lin-kv)'),
      ...settings(...programSettings),
      config,
      ...maelstromOnly,
    ],
    examples: [
      'pitchpole test -w echo --bin ./echo --node-count 1 --time-limit 10',
      'pitchpole test -w broadcast --bin ./broadcast --node-count 25 --time-limit 20 --rate 100 --latency 100',
    ],
    work: async () => (await import('./commands/test.ts')).test,
  },
  new: {
    about: 'write a config file for a service of your own, with an HTTP client to fill in',
    takes: ['<name>', 'what the service is called'],
    options: [
      option('--image <image>', 'the image of its nodes (default: its name)'),
      option('--compose <file>', 'a compose file that says what runs, in place of an image'),
      option('--port <port>', 'on which it takes requests (default: 8080)'),
      option('--nodes <count>', 'how many there are; with --compose the names of services (default: 1)'),
      option('--workload <name>', 'what clients do: register, append or set (default: register)'),
    ],
    examples: ['pitchpole new store', 'pitchpole new store --image registry.example/store:1.4 --nodes 3'],
    work: async () => (await import('./commands/new.ts')).create,
  },
  list: {
    about: 'list targets, patterns, workloads, nemeses and checkers',
    options: [config, json, option('--reporter <name>', 'json: the same as --json').choices(['list', 'json'])],
    examples: ['pitchpole list', 'pitchpole list --json'],
    work: async () => (await import('./commands/list.ts')).list,
  },
  explain: {
    about: 'tell what a pattern is: its symptoms and causes, what prevents it, its flaws, and how to see each',
    takes: ['<pattern>'],
    options: [config],
    examples: ['pitchpole explain consensus/split-brain'],
    work: async () => (await import('./commands/explain.ts')).explain,
  },
  replay: {
    about: 'run one variant on one seed again, with every message recorded',
    takes: ['<pattern|history>', 'a pattern with --seed, or the history of a run'],
    options: [
      ...[config, flaw, twin, option('--seed <seed>', 'the seed, as it was printed')],
      ...settings('world', 'nodes', 'duration', 'rate', 'concurrency', 'workload', 'nemesis', 'faultPlan', 'stopEarly'),
      ...settings('image', 'out'),
      json,
    ],
    examples: [
      'pitchpole replay consensus/split-brain --variant flawed --seed 0x5eed1a7e',
      'pitchpole replay .pitchpole/runs/20260101-120000/consensus-split-brain.stale-read.flawed.jsonl',
      'pitchpole replay .pitchpole/runs/20260101-120000/consensus-split-brain.stale-read.flawed.jsonl -w docker',
    ],
    work: async () => (await import('./commands/replay.ts')).replay,
  },
  shrink: {
    about: 'find the smallest run that still fails as a run did, in the simulator',
    takes: ['<pattern|history>', 'a pattern, or the history of a run'],
    options: [
      ...[config, flaw, twin, option('--seed <seed>', 'the seed that failed (default: the first that does)')],
      option('--limit <time>', 'how long to go on (default: 10s)'),
      option('--no-futures', 'do not look for the moment of no return'),
      ...settings('out'),
      json,
    ],
    examples: [
      'pitchpole shrink consensus/split-brain --seed 0x5eed1a7e',
      'pitchpole shrink .pitchpole/runs/20260101-120000/consensus-split-brain.stale-read.flawed.jsonl',
    ],
    work: async () => (await import('./commands/shrink.ts')).shrink,
  },
  crash: {
    about: 'cut the power at each operation of the disks in a run, and tell what it does not survive',
    takes: ['<pattern>', 'the pattern whose nodes and load are used; its own faults are left out'],
    options: [
      ...[config, flaw, option('--seed <seed>', 'the seed of the run (default: 1)')],
      option(
        '--points <count>',
        'try at most so many crash points of each variant, evenly over the run (default: 500)',
      ),
      option('--alone', 'only the node whose disk is at work loses its power (default: all nodes at once)'),
      option(
        '--flip-bits',
        'flip one bit of what a node has written, each in a run of its own, and leave the power on',
      ),
      ...settings('variant', 'nodes', 'duration', 'rate', 'concurrency', 'workload', 'faultPlan', 'workers', 'json'),
    ],
    examples: [
      'pitchpole crash consensus/unsynced-log --seed 1',
      'pitchpole crash consensus/log-compaction --variant fixed --alone --points 5000',
      'pitchpole crash log/corruption --flip-bits',
    ],
    work: async () => (await import('./commands/crash.ts')).crash,
  },
  stability: {
    about: 'map under which load, and after how long a trigger, goodput comes back by itself',
    takes: ['<target|pattern>', 'whose nodes, load and first fault are used'],
    options: [
      ...[config, flaw, option('--seed <seed>', 'the seed of all runs (default: 1)')],
      option('--trigger <time>', 'the longest trigger (default: 4s)'),
      option('--watch <time>', 'how long after the trigger goodput may take to come back (default: 10s)'),
      ...settings('rate', 'variant', 'nodes', 'concurrency', 'workload', 'nemesis', 'faultPlan', 'workers', 'json'),
    ],
    examples: ['pitchpole stability retry', 'pitchpole stability proxy/overload-cascade --rate 300 --trigger 8s'],
    work: async () => (await import('./commands/stability.ts')).stability,
  },
  mutate: {
    about: "put small bugs into a target's node code, one at a time, and tell which of them its patterns do not find",
    takes: ['<target>', 'a mechanism, ours or one of the config file'],
    options: [
      config,
      option('--files <path...>', "only the code in these files and folders (default: the target's own)"),
      option(
        '--changed [ref]',
        'only lines that differ from a branch or commit (default: from where this branch began)',
      ),
      option('--min-score <percent>', 'exit with 1 where fewer of the mutants are convicted'),
      option('--time-limit <time>', 'how long to go on, such as 5m (default: until all are tried)'),
      option('--seed <seed>', 'the first seed (default: 1)'),
      option('--seeds <count>', 'seeds of each scenario (default: 20)'),
      option('--tries <count>', 'runs for one mutant at most (default: 30, or two for each scenario)'),
      ...settings('workers', 'out', 'json'),
    ],
    examples: ['pitchpole mutate lock', 'pitchpole mutate store --changed main --min-score 80'],
    work: async () => (await import('./commands/mutate.ts')).mutate,
  },
  claims: {
    about: 'put the claims of the document to the test, and write one page with the verdict and the evidence of each',
    takes: ['[id...]', 'claims, or beginnings of their ids; all where none is given'],
    options: [
      option('--with <run...>', 'folders of runs on containers, for the claims about real time'),
      option('-o, --output <file>', 'where the page goes (default: .pitchpole/claims.html; none where ids are given)'),
      json,
    ],
    examples: ['pitchpole claims', 'pitchpole claims retry/success-formula', 'pitchpole claims tables/recovery'],
    work: async () => (await import('./commands/claims.ts')).claims,
  },
  check: {
    about:
      "judge stored histories: ours, Jepsen's, Knossos', elle-cli's, Porcupine's, Plume's, AWDIT's, dbcop's; .gz too",
    takes: ['<file...>'],
    options: [
      config,
      option('--model <name>', 'what the operations act on (default: as the format, the header or the operations say)'),
      option('--consistency <level>', 'what must hold, such as sequential or serializable (default: the strongest)'),
      option('--format <name>', 'the format of the files (default: found out from their content)'),
      option('--initial <json>', 'what a register holds at first (default: null; 0 for several registers)'),
      independent,
      mapAction,
      option(
        '--certificate',
        'print the evidence: an order that explains the history, or the few operations that have none',
      ),
      json,
    ],
    examples: [
      'pitchpole check history.jsonl',
      'pitchpole check logs/*.log --model cas-register',
      'pitchpole check history.edn --consistency snapshot-isolation --certificate',
    ],
    work: async () => (await import('./commands/check.ts')).check,
  },
  convert: {
    about: "write a history of any format as Jepsen's EDN or as our JSON lines",
    takes: ['<file>'],
    options: [
      option('--to <format>', 'edn or jsonl').makeOptionMandatory(),
      option('-o, --output <file>', 'where to write (default: standard output)'),
      option('--format <name>', 'the format of the file (default: found out from its content)'),
      independent,
      mapAction,
      option('--key <key>', 'write only what was done to this key, as Knossos and elle-cli want it'),
    ],
    examples: ['pitchpole convert history.jsonl --to edn --output history.edn'],
    work: async () => (await import('./commands/convert.ts')).convert,
  },
  merge: {
    about: 'put the parts of a suite together that ran on several machines (`run --shard`)',
    takes: ['<folder...>', 'folders of runs, or folders in which they are'],
    options: [config, ...settings('out', 'results', 'reporter', 'json', 'failOn')],
    examples: ['pitchpole merge shards', 'pitchpole merge shard-* --results report --reporter junit'],
    work: async () => (await import('./commands/merge.ts')).merge,
  },
  report: {
    about: 'write the reports of a stored run again, and print the path',
    takes: ['[run]', "the run's folder or id (default: the last one)"],
    options: [config, ...settings('out')],
    examples: ['pitchpole report', 'pitchpole report .pitchpole/runs/20260101-120000'],
    work: async () => (await import('./commands/report.ts')).report,
  },
  serve: {
    about: 'show past runs in a browser, what runs just now, trends by pattern, and two runs side by side',
    options: [
      config,
      ...settings('out'),
      option('--port <port>', 'where to listen; 0 for any that is free (default: 4747)'),
      option('--host <address>', 'for whom: 0.0.0.0 lets other machines read the runs (default: 127.0.0.1)'),
    ],
    examples: ['pitchpole serve', 'pitchpole serve --port 8000'],
    work: async () => (await import('./commands/serve.ts')).serve,
  },
  images: {
    about:
      'make the images of real systems beforehand, list those that there are, or remove those that nothing needs any more',
    takes: ['<what...>', 'build, list or prune; after it names of targets (default: all)'],
    options: [config, json],
    examples: ['pitchpole images build', 'pitchpole images build kafka postgres', 'pitchpole images prune'],
    work: async () => (await import('./commands/images.ts')).images,
  },
  doctor: {
    about: 'say what this machine can and cannot do',
    takes: ['[target]', 'also whether this target could be run'],
    options: [config, option('--clean', 'remove whatever dead runs left behind: containers, networks, volumes'), json],
    examples: ['pitchpole doctor', 'pitchpole doctor --clean'],
    work: async () => (await import('./commands/doctor.ts')).doctor,
  },
};
