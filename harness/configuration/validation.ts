/**
 * An adaptation replaces a line, and with it any error in that line. So before the server starts for the first time, it prints its
 * version and validates the files as the user wrote them.
 */
import type { ServerMessage } from '../core/model/configuration.ts';
import type { System } from '../core/model/target.ts';
import type { NodeId } from '../core/model/types.ts';
import type { Configured } from './configure.ts';
import { createCopy, type NodeCopy, settingsAt } from './copy.ts';

type LogOf = (node: NodeId) => readonly string[];

export interface Validator {
  /** The system, with the validation before each container's command. */
  readonly system: System;
  /** Such as `Redis 7.0.15`. */
  server(logOf: LogOf): string | undefined;
  /** The first error that an adaptation has hidden. */
  refusal(logOf: LogOf): { readonly node: NodeId; readonly said: ServerMessage } | undefined;
}

/** The original files are under this folder, at the paths of the adapted ones. */
const root = '/original';
const prefix = '[validation: ';

/** The lines of a log that the running server wrote. */
export const withoutValidation = (log: readonly string[]): string[] => log.filter((line) => !line.startsWith(prefix));

export function createValidator({ target, copies }: Configured): Validator {
  const system = target.system as System;
  const { files, versionCommand } = target.configuration ?? {};
  const checks = copies.flatMap((copy, index) => {
    const { role, node, adaptations } = copy;
    const isFirst = copy === copies.find((other) => other.role === role);
    if (!isFirst || adaptations.length === 0 || copy.files.sources[0].hostPath === undefined) return [];
    const original = createCopy(role, node, copy.files, root);
    const validation = files?.[role]?.validate?.(original);
    // The label is not the role, which the log would mask if it is also a password.
    return validation === undefined ? [] : [{ ...validation, step: String(index + 1), node, copy, original }];
  });
  const container: System['container'] = (node, ...rest) => {
    const planned = system.container(node, ...rest);
    const { command, mounts = [] } = planned;
    const own = checks.filter((check) => check.node === node);
    const steps = own.map((check) => logged(check.step, check.command));
    if (versionCommand && copies.some((copy) => copy.node === node)) steps.unshift(logged('version', versionCommand));
    if (command === undefined || steps.length === 0) return planned;
    // The lookup of a malformed address gets no answer, and the server refuses it only after that.
    if (own.some(({ copy }) => copy.malformed.length > 0)) steps.push("export RES_OPTIONS='timeout:1 attempts:1'");
    return {
      ...planned,
      command: ['bash', '-c', `${steps.join('\n')}\nexec "$@"`, 'bash', ...command],
      mounts: [...mounts, ...own.flatMap(({ original }) => original.mounts())],
    };
  };
  return {
    system: { ...system, container },
    server(logOf) {
      const text = copies.flatMap(({ node }) => outputOf('version', logOf(node))).join('\n');
      return /([a-z]+)[ )-].*?(\d+(?:\.\d+)+)/i.exec(text)?.slice(1).join(' ');
    },
    refusal: (logOf) =>
      checks.flatMap(({ step, node, copy, errors }) =>
        errors(outputOf(step, logOf(node))).flatMap((said) => (said && isHidden(said, copy) ? [{ node, said }] : [])),
      )[0],
  };
}

const logged = (step: string, command: string): string =>
  `(${command}\necho) </dev/null 2>&1 | sed 's|${root}/config/|/config/|g; s|^|${prefix}${step}] |'`;

function outputOf(step: string, log: readonly string[]): string[] {
  const start = `${prefix}${step}] `;
  return log.filter((line) => line.startsWith(start)).map((line) => line.slice(start.length));
}

/** For a line that runs unchanged, the real start decides: it has the folders and accounts that the line needs. */
function isHidden(said: ServerMessage, copy: NodeCopy): boolean {
  const settings = settingsAt(said, copy);
  return settings.length === 0 || settings.some((setting) => copy.whyAdapted(setting) !== undefined);
}
