/** `pitchpole convert`: writes a history of any supported format as Jepsen's EDN or as pitchpole's JSON lines, or its rounds as a steps file. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Context } from '../../controller/context.ts';
import { choice } from '../../controller/options/values.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { readHistory } from '../../harness/histories/store.ts';
import { formatNamed, historyAt, isSameFile, writeText } from '../files.ts';
import { inputAt } from '../history-check/input.ts';
import { parseActionMap } from '../history-check/map-actions.ts';
import { runGuarded } from '../history-check/memory-guard.ts';
import { storedHistory } from '../stored-history.ts';

interface Flags {
  readonly to: string;
  readonly output?: string;
  readonly format?: string;
  readonly independent?: boolean;
  readonly mapAction?: readonly string[];
  readonly key?: string;
  readonly config?: string;
}

export async function convert(context: Context, path: string, flags: Flags): Promise<number> {
  const { folder, stdout, stderr } = context;
  const to = choice('edn', 'jsonl', 'steps')(flags.to, '--to');
  const options = defined({
    format: flags.format === undefined ? undefined : formatNamed(flags.format),
    independent: flags.independent,
    actionMap: flags.mapAction && parseActionMap(flags.mapAction),
    key: flags.key,
  });
  const file = historyAt(folder, await storedHistory(context, path, flags.config));
  const input = inputAt(folder, file);
  if (flags.output !== undefined && isSameFile(folder, file, flags.output)) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `--output would overwrite \`${file}\`, the history to convert.`,
      hint: 'Choose another file.',
    });
  }
  if (to === 'steps' && flags.output !== undefined && existsSync(resolve(folder, flags.output))) {
    const message = `\`${flags.output}\` exists, and may have your edits.`;
    throw new HarnessError({ code: 'bad-usage', message, hint: 'Choose another file, or delete that one.' });
  }
  const { text, warnings } =
    to === 'steps'
      ? { text: await savedSteps(resolve(folder, file), options), warnings: [] }
      : await runGuarded(context, {
          kind: 'convert',
          input,
          file,
          folder,
          config: flags.config,
          options: { ...options, to },
        });
  if (flags.output === undefined) stdout.write(text);
  else writeText(folder, flags.output, text);
  for (const warning of warnings) stderr.write(`${warning}\n`);
  return 0;
}

async function savedSteps(path: string, options: object): Promise<string> {
  if (Object.keys(options).length > 0) {
    const message = '--format, --independent, --map-action and --key do not apply to `--to steps`.';
    throw new HarnessError({ code: 'bad-usage', message, hint: 'Remove them.' });
  }
  const { stepsText } = await import('../../controller/steps/write.ts');
  const text = stepsText(readHistory(path).history);
  if (text !== undefined) return text;
  const hint = 'Pass a history of the pattern `generated` of a cluster or a store.';
  throw new HarnessError({ code: 'bad-usage', message: 'This history has no stored steps.', hint });
}
