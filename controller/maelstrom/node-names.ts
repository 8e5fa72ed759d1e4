/** Reads `--nodes` for a Maelstrom program, which takes a list of names as well as a number. */

import { HarnessError } from '../../harness/core/util/errors.ts';
import { isClient } from '../../harness/worlds/process/message.ts';
import { serviceNames } from '../../harness/worlds/process/services.ts';
import { type ResolvedSettings, resolveSettings } from '../options/options.ts';
import { maxNodes } from '../options/values.ts';

/** Like `settle`. If a program's nodes are listed by name, `settings.nodes` is their number. */
export function settleWithNames(
  ...[flags, variables, config]: Parameters<typeof resolveSettings>
): ResolvedSettings & { readonly nodeNames?: readonly string[] } {
  const sources = [
    { origin: 'flag', label: '--nodes', value: flags.nodes },
    // `--node-count` overrides the sources below, and takes only a number.
    { origin: 'flag', label: '--node-count', value: flags.nodeCount === undefined ? undefined : 1 },
    { origin: 'environment', label: 'PITCHPOLE_NODES', value: variables.PITCHPOLE_NODES || undefined },
    { origin: 'config', label: '`nodes` in the config file', value: config.nodes },
  ] as const;
  const source = sources.find(({ value }) => value !== undefined);
  const text = String(source?.value);
  if (source === undefined || !/^[a-z]|,/i.test(text)) return resolveSettings(flags, variables, config);
  const { settings, origins } = resolveSettings({ ...flags, nodes: '1' }, variables, config);
  if (settings.world !== 'process') return resolveSettings(flags, variables, config);
  const nodeNames = parseNames(text, source.label);
  return {
    settings: { ...settings, nodes: nodeNames.length },
    origins: { ...origins, nodes: source.origin },
    nodeNames,
  };
}

function parseNames(text: string, label: string): string[] {
  const names = text.split(',').map((name) => name.trim());
  const refuse = (problem: string, hint: string): never => {
    throw new HarnessError({ code: 'bad-usage', message: `${label} ${problem}.`, hint });
  };
  if (names.length > maxNodes) refuse(`lists ${names.length} nodes`, `List at most ${maxNodes}.`);
  // Names become file names, and some file systems ignore case.
  const folded = names.map((name) => name.toLowerCase());
  for (const [index, name] of names.entries()) {
    const has = `has the name \`${name}\``;
    if (!/^[a-z][\w.-]{0,62}$/i.test(name)) {
      refuse(
        name === '' ? `has an empty name in \`${text}\`` : `${has}, which is not valid`,
        'Start each name with a letter, and use at most 63 letters, digits, dots, hyphens and underscores.',
      );
    }
    if (isClient(name)) refuse(`${has}, which is reserved for a client`, 'Use names such as n1,n2,n3.');
    if (serviceNames.includes(name)) refuse(`${has}, which is reserved for a service`, 'Use names such as n1,n2,n3.');
    // Names are also the keys of plain objects.
    if (name in Object.prototype) refuse(`${has}, which is reserved`, 'Use names such as n1,n2,n3.');
    if (folded.indexOf(name.toLowerCase()) < index) refuse(`${has} twice`, 'Use names that differ in more than case.');
  }
  return names;
}
