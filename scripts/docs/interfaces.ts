/** The pages of the command line and the config file. */

import type { CommandSpec } from '../../cli/help/command.ts';
import { commandGroups } from '../../cli/help/commands.ts';
import { longFlagOf, type SettingName, table as settings, variableOf } from '../../controller/options/options.ts';
import type { Row } from '../../controller/options/row.ts';
import { linkToApi } from './api.ts';
import { code, codeBlock, link, page, paragraphs, table } from './markdown.ts';
import { membersOf } from './members.ts';
import { declarationOf, fail, fromRoot, type Location, parseDoc } from './source.ts';

/** Groups items by key, in the order in which the keys first appear. */
const groups = <T>(items: readonly T[], keyOf: (item: T) => string): [string, T[]][] =>
  [...new Set(items.map(keyOf))].map((key) => [key, items.filter((item) => keyOf(item) === key)]);

export const cliPage = (): string =>
  page(
    'Command line',
    'Run a command with `npx pitchpole COMMAND`. `--help --all` prints the same text as this page. The flags of `run` can also be set in the [config file or the environment](config.md).',
    table(
      ['Command', 'Description'],
      Object.values(commandGroups).flatMap((commands) =>
        Object.entries(commands).map(([name, { summary }]) => [link(name), summary]),
      ),
    ),
    ...Object.entries(commandGroups).flatMap(([group, commands]) => [
      `## ${group}`,
      ...Object.entries(commands).map(([name, command]) => commandSection(name, command)),
    ]),
  );

function commandSection(name: string, spec: CommandSpec): string {
  const { summary, details, argument, options, examples } = spec;
  const extra = spec.table?.();
  const visible = options.filter(({ hidden }) => !hidden);
  return paragraphs(
    `### ${code(name)}`,
    codeBlock('text', `pitchpole ${name} [options] ${argument?.[0] ?? ''}`.trimEnd()),
    `${summary}. ${details}`,
    argument && `${code(argument[0])}: ${argument[1]}.`,
    ...groups(visible, ({ helpGroupHeading = 'Options:' }) => helpGroupHeading).map(([heading, flags]) =>
      table(
        [heading.replace(':', ''), 'Description'],
        flags.map(({ flags: text, description }) => [code(text), description.replace(/ \[PITCHPOLE_\w+\]$/, '')]),
      ),
    ),
    extra && table(['Test', extra.heading], extra.rows),
    codeBlock('sh', examples.map((example) => `npx ${example}`).join('\n')),
  );
}

export function configPage(): string {
  const api = fromRoot('api/index.ts');
  const fields = (at: Location, head: string): string =>
    table(
      [head, 'Type', 'Description'],
      membersOf(at).map((member) => [
        code(member.name),
        linkToApi(member.type),
        `${member.text || fail(member, 'has no description')}${member.isRequired ? ' Required.' : ''}`,
      ]),
    );
  const names = Object.keys(settings) as SettingName[];
  const settingRow = (name: SettingName): string[] => {
    const { about, fallback, fallbackText = code(String(fallback)) } = settings[name] as Row<unknown>;
    return [
      code(name),
      `${code(longFlagOf(name))}, ${code(variableOf(name))}`,
      about.replace(/\.?$/, '.'),
      fallbackText,
    ];
  };
  return page(
    'Configuration',
    'pitchpole reads `pitchpole.config.ts` (or `.mts`, `.js`, `.mjs`) from the working directory, or the file given with `--config`. TypeScript needs no build step. `pitchpole new` writes a config file for your service.',
    codeBlock(
      'ts',
      `import { defineConfig } from 'pitchpole';\n\n${parseDoc(declarationOf({ file: api, name: 'defineConfig' }).comment).example}`,
    ),
    '## Definitions',
    'Create them with [`defineService`](api.md#defineservice) and the other `define` functions of the [API](api.md).',
    fields({ file: fromRoot('controller/options/define-config.ts'), name: 'Definitions' }, 'Key'),
    fields({ file: api, name: 'KnownFailure' }, 'Field of `KnownFailure`'),
    '## Settings',
    "A flag overrides the environment variable, which overrides the config key. `pitchpole run --show-config` prints the value and origin of each setting. Write durations as text, such as `'30s'`, and switches as `true` or `false`.",
    ...groups(names, (name) => settings[name].group ?? '').flatMap(([group, members]) => [
      `### ${group}`,
      table(['Key', 'Flag and variable', 'Description', 'Default'], members.map(settingRow)),
    ]),
  );
}
