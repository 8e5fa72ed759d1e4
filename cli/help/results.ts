/** The commands that read stored runs and history files. */
import { type Commands, config, json, option, repeatable, setting, settings } from './command.ts';

const runsFolder = setting('out', { about: 'Look for runs in this folder' });
const format = option(
  '--format <name>',
  'Read this format: pitchpole, edn, json, jepsen-log, jepsen-txt, kv-log, plume, awdit, dbcop-json, dbcop-text or dbcop-binary (default: detected from the content)',
);
const independent = option('--independent', 'Read every value as [key value], as written by jepsen.independent');
const mapAction = repeatable(
  '--map-action <name=action>',
  "Rename an action in the history to one of the model's, such as write-set=add",
);

export const resultCommands: Commands = {
  report: {
    summary: 'Regenerate the reports of a stored run',
    details: 'Writes the HTML and JUnit reports again, and prints the path of the HTML report.',
    argument: ['[run]', 'The folder or id of the run (default: the latest run)'],
    options: [config, ...runsFolder],
    examples: ['pitchpole report', 'pitchpole report .pitchpole/runs/20260101-120000'],
    load: async () => (await import('../commands/report.ts')).report,
  },
  serve: {
    summary: 'Browse stored runs in a web browser',
    details:
      'Starts a web server and prints its address. It shows past and current runs, trends by pattern, and two runs side by side. Stop it with Ctrl-C.',
    options: [
      config,
      ...runsFolder,
      ...setting('results', {
        about: 'Also list the run in this folder',
        fallbackText: 'all results folders below the working folder, unless --out is given',
      }),
      option('--port <port>', 'Listen on this port. Use 0 for any free port (default: 4747)'),
      option('--host <address>', 'Bind to this address. Use 0.0.0.0 to allow remote access (default: 127.0.0.1)'),
    ],
    examples: ['pitchpole serve', 'pitchpole serve --port 8000'],
    load: async () => (await import('../commands/serve.ts')).serve,
  },
  merge: {
    summary: 'Combine the shards of a run into one result',
    details:
      'Reads the results of `pitchpole run --shard`, writes one report, and exits with the code of all of them together. Missing shards are listed.',
    argument: ['<folder...>', 'The result folders of the shards, or folders that contain them'],
    options: [config, ...settings('out', 'results', 'nights', 'reporter', 'json', 'verbose', 'failOn')],
    examples: ['pitchpole merge shards', 'pitchpole merge shard-* --results report --reporter junit'],
    load: async () => (await import('../commands/merge.ts')).merge,
  },
};

export const historyCommands: Commands = {
  check: {
    summary: 'Check history files for consistency violations',
    details:
      'Reads the formats of pitchpole, Jepsen, Knossos, elle-cli, Porcupine, Plume, AWDIT and dbcop, also gzipped, and prints a verdict for each file.',
    argument: ['<file...>', 'The history files'],
    options: [
      config,
      option(
        '--model <name>',
        'Check against this data type, such as cas-register, queue or list-append (default: inferred from the history)',
      ),
      option(
        '--consistency <level>',
        'Require this level, such as sequential or serializable (default: the strongest for the model)',
      ),
      format,
      option('--initial <json>', 'Start registers with this value (default: null, or 0 for multi-register)'),
      independent,
      mapAction,
      option('--certificate', 'Print the evidence: a legal order of the operations, or a minimal set that has none'),
      json,
    ],
    examples: [
      'pitchpole check history.jsonl',
      'pitchpole check logs/*.log --model cas-register',
      'pitchpole check history.edn --consistency snapshot-isolation --certificate',
    ],
    load: async () => (await import('../commands/check.ts')).check,
  },
  convert: {
    summary: 'Convert a history file to EDN, JSON lines or a steps file',
    details: 'Reads any format that `pitchpole check` reads.',
    argument: ['<file>', 'The history file'],
    options: [
      option(
        '--to <format>',
        "Write this format: edn (Jepsen's), jsonl (pitchpole's) or steps (a failure's steps, for `run`). Required",
      ).makeOptionMandatory(),
      option('-o, --output <file>', 'Write to this file (default: standard output)'),
      format,
      independent,
      mapAction,
      option('--key <key>', 'Write only the operations on this key, for tools that check one object, such as Knossos'),
      config,
    ],
    examples: [
      'pitchpole convert history.jsonl --to edn --output history.edn',
      'pitchpole convert shrunk.jsonl --to steps --output stale-read.steps.yaml',
    ],
    load: async () => (await import('../commands/convert.ts')).convert,
  },
};
