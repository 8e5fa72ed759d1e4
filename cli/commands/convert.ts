/** `pitchpole convert`: writes a history of any supported format as Jepsen's EDN or as pitchpole's JSON lines. */

import type { Context } from '../../controller/context.ts';
import { choice } from '../../controller/options/values.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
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
  const options = {
    to: choice('edn', 'jsonl')(flags.to, '--to'),
    ...defined({
      format: flags.format === undefined ? undefined : formatNamed(flags.format),
      independent: flags.independent,
      actionMap: flags.mapAction && parseActionMap(flags.mapAction),
      key: flags.key,
    }),
  };
  const file = historyAt(folder, await storedHistory(context, path, flags.config));
  const input = inputAt(folder, file);
  if (flags.output !== undefined && isSameFile(folder, file, flags.output)) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `--output would overwrite \`${file}\`, the history to convert.`,
      hint: 'Choose another file.',
    });
  }
  const { text, warnings } = await runGuarded(context, {
    kind: 'convert',
    input,
    file,
    folder,
    config: flags.config,
    options,
  });
  if (flags.output === undefined) stdout.write(text);
  else writeText(folder, flags.output, text);
  for (const warning of warnings) stderr.write(`${warning}\n`);
  return 0;
}
