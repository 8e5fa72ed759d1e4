/** What Redis says about its configuration: in its log when it refuses it, and through `CONFIG GET` once it runs. */
import { chunk } from 'es-toolkit';
import type { ConfigSetting, EffectsQuestion, ServerMessage } from '#harness/core/model/configuration';
import type { SettingEffect } from '#harness/core/model/configuration-report';
import { withSession } from '../../parts/session-client.ts';
import { type Connection, connect } from '../connection.ts';
import { isOn, wordsOf } from './syntax.ts';

const withoutPrefix = (line: string): string => line.replace(/^\d+:[A-Z] \d+ \w+ \d+ [\d:.]+ . /, '');

/** @param settings those of all roles, because the message has the text of the line but not the name of its file */
export function explain(log: readonly string[], settings: readonly ConfigSetting[]): ServerMessage | undefined {
  // Redis 8 takes an unknown directive for a module's, and lists those that no module claimed.
  const unresolved = log.findIndex((line) => line.includes('Unresolved Configuration'));
  if (unresolved !== -1) {
    const message = log.slice(unresolved).map(withoutPrefix).join(' ').replace(/\s+/g, ' ').trim();
    return { message, setting: />>> '(\S+)/.exec(message)?.[1] };
  }
  const at = log.findLastIndex((line) => line.includes('FATAL CONFIG FILE ERROR'));
  if (at === -1) {
    const trouble = /NOAUTH|WRONGPASS|abort|fatal|fail|error|can't|unable|invalid/i;
    const line = log.findLast((text) => trouble.test(text) && !text.includes('WARNING'));
    return line === undefined ? undefined : { message: withoutPrefix(line) };
  }
  const [where = '', quoted = '', reason = ''] = log.slice(at + 1);
  const line = /at line (\d+)/.exec(where)?.[1];
  // A check of the whole file has no line.
  if (line === undefined) return { message: where };
  const text = quoted.replace(/^>>> '\uFEFF?|'$/g, '');
  const named = settings.find((one) => one.line === Number(line) && text.toLowerCase().startsWith(one.name));
  return { message: `'${text}': ${reason}`, line: Number(line), file: named?.file };
}

type Effects = readonly (SettingEffect | undefined)[];

/** These are not settings that `CONFIG GET` knows. */
const directives = ['rename-command', 'user', 'include'];

export function serverEffects(address: string, { settings }: EffectsQuestion, all: readonly ConfigSetting[]) {
  const renamed = all.filter(({ name }) => name === 'rename-command').map(({ value }) => wordsOf(value));
  const [, command = 'CONFIG'] = renamed.find(([name]) => name?.toUpperCase() === 'CONFIG') ?? [];
  const effectOf = async ({ send }: Connection, setting: ConfigSetting): Promise<SettingEffect | undefined> => {
    const { name } = setting;
    if (command === '') return { state: 'unknown', detail: 'the CONFIG command is disabled' };
    if (directives.includes(name)) return undefined;
    if (name === 'appendfsync' && !isOn(all, 'appendonly')) return { state: 'ignored', detail: 'appendonly is off' };
    const actual = fieldsOf(await send(command, 'GET', name))[name];
    return actual === undefined
      ? { state: 'ignored', detail: 'this version accepts it but does not use it' }
      : compare(setting, actual);
  };
  return withSession(connect)(address, async (session): Promise<Effects> => {
    const effects: (SettingEffect | undefined)[] = [];
    for (const setting of settings) effects.push(await effectOf(session, setting));
    return effects;
  });
}

export const sentinelEffects = (address: string, { settings }: EffectsQuestion): Promise<Effects> =>
  withSession(connect)(address, async ({ send }) => {
    const [primary] = (await send('SENTINEL', 'MASTERS')) as readonly unknown[];
    const fields = fieldsOf(primary);
    return settings.map((setting) => {
      const actual = setting.name.startsWith('sentinel ') ? fields[setting.name.slice('sentinel '.length)] : undefined;
      return actual === undefined ? undefined : compare({ ...setting, value: wordsOf(setting.value)[1] ?? '' }, actual);
    });
  });

const fieldsOf = (reply: unknown): Readonly<Record<string, string | undefined>> =>
  Object.fromEntries(chunk(reply as readonly string[], 2));

const units: Readonly<Record<string, number>> = { b: 1, k: 1e3, kb: 2 ** 10, m: 1e6, mb: 2 ** 20, g: 1e9, gb: 2 ** 30 };

/** The server reports sizes in bytes, and uses the old word for a replica. */
function normal(word: string): string {
  const [, count, unit = 'b'] = /^(\d+)([kmg]?b|[kmg])?$/.exec(word.toLowerCase()) ?? [];
  return count === undefined
    ? word.toLowerCase().replace('slave', 'replica')
    : String(Number(count) * (units[unit] ?? 1));
}

function compare({ name, value }: ConfigSetting, actual: string): SettingEffect {
  const wanted = wordsOf(value).join(' ').split(' ').map(normal).join(' ');
  const found = actual.split(' ').map(normal).join(' ');
  const isPart = name === 'save' || name === 'client-output-buffer-limit';
  // The server reorders these flags, and abbreviates a group of them as `A`.
  const hasFlags =
    name === 'notify-keyspace-events' &&
    [...wordsOf(value).join('')].every((flag) => actual.replace('A', 'Ag$lshzxetd').includes(flag));
  const isSame = wanted === found || hasFlags || (isPart && ` ${found} `.includes(` ${wanted} `));
  return isSame ? { state: 'in-effect' } : { state: 'changed', detail: `it uses ${actual === '' ? '""' : actual}` };
}
