/**
 * The logins that a stack may have for a server. Each image reads other variables and files, so none of them is relied on: whatever
 * looks like a user or a password is a candidate, and the server says which is right.
 */
import { uniq } from 'es-toolkit';
import type { TextFile } from '../../core/model/stack/examination.ts';
import { isSwitch } from '../../core/secrets/classify.ts';
import type { Login } from '../family.ts';
import type { Surroundings } from './surroundings.ts';

export interface Mentions {
  readonly users: readonly string[];
  readonly passwords: readonly string[];
  readonly databases: readonly string[];
  /** The databases in URLs, each with its server. */
  readonly urls: readonly { readonly host: string; readonly database: string }[];
}

const variableNames = {
  users: /USER(NAME)?S?$/i,
  passwords: /(PASS(WORD)?S?|PWD|TOKEN|AUTH|SECRET)$/i,
  databases: /(^|_)(DB|DB_?NAME|DATABASE|DATABASE_NAME|VHOST)$|^PGDATABASE$/i,
};
/** Those of the shell itself. */
const otherVariables = ['USER', 'PWD', 'OLDPWD'];

/** In quotes, or up to what ends a value in the usual formats. */
const value = String.raw`(?:'([^'\n]+)'|"([^"\n]+)"|([^\s'",;{}()]+))`;
const after = (start: string): RegExp => new RegExp(`(?:${start})${value}`, 'gim');

const inText = {
  users: [
    after(String.raw`(?:\b|_)user(?:name)?"?(?:[ \t]*[:=][ \t]*|[ \t]+(?:if not exists )?)`),
    after(String.raw`\s-u[ \t]+`),
    /\buser_(\w+)=/g,
    /:\/\/([^\s:/@]+):[^\s@]*@/g,
  ],
  passwords: [
    after(String.raw`(?:pass(?:word)?|pwd|token|masterauth|management)"?(?:[ \t]*[:=][ \t]*|[ \t]+)`),
    after(String.raw`identified (?:with \w+ )?by |auth-pass \S+ |\buser_\w+=|\s-(?:a|-auth)[ \t=]+|^user .* >`),
    /:\/\/[^\s:/@]*:([^\s@]+)@/g,
  ],
  databases: [after('create database (?:if not exists )?'), /:\/\/[^\s/@]*@[^\s/]+\/([\w-]+)/g],
};

const url = /:\/\/(?:[^\s/@]*@)?([\w.-]+)(?::\d+)?\/([\w-]+)/g;

const maxUsers = 6;
const maxPasswords = 12;
const maxDatabases = 4;

/** @param files those of the container, or none if only its variables and commands are to be read */
export function mentionsIn({ environment, commands }: Surroundings, files: readonly TextFile[]): Mentions {
  const variables = Object.entries(environment).filter(([name]) => !otherVariables.includes(name));
  const withFiles = variables.map(([name, given]) => {
    const file = name.endsWith('_FILE') ? files.find(({ path }) => path === given) : undefined;
    return file === undefined ? [name, given] : [name.replace(/_FILE$/, ''), file.text.trim()];
  });
  const texts = [
    ...commands,
    ...variables.map(([, given]) => given),
    ...files.map(({ text }) => withoutComments(text)),
  ];
  function mentionsOf(what: keyof typeof inText): string[] {
    const named = withFiles.filter(([name = '']) => variableNames[what].test(name));
    // A name in the plural has a list.
    const values = named.flatMap(([name = '', given = '']) => (/S$/.test(name) ? [given, ...given.split(',')] : given));
    const written = texts.flatMap((text) => inText[what].flatMap((pattern) => valuesIn(text, pattern)));
    return [...values, ...written.filter((word) => !word.startsWith('$'))].filter((word) => !isSwitch(word));
  }
  const secrets = files.filter(({ path }) => path.startsWith('/run/secrets/')).map(({ text }) => text.trim());
  return {
    users: mentionsOf('users'),
    passwords: [...mentionsOf('passwords'), ...secrets.filter((text) => !text.includes('\n'))],
    databases: mentionsOf('databases'),
    urls: texts.flatMap((text) => [...text.matchAll(url)].map(([, host = '', database = '']) => ({ host, database }))),
  };
}

const withoutComments = (text: string): string => text.replace(/^\s*#.*$/gm, '');

const valuesIn = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].flatMap(([whole, ...groups]) => {
    const found = groups.find(Boolean) ?? [];
    return whole.startsWith('://') && typeof found === 'string' ? decoded(found) : found;
  });

const decoded = (text: string): string =>
  new URLSearchParams(`text=${text.replaceAll('+', '%2B')}`).get('text') ?? text;

/** The usual users come first, because they may see most. A default password is often the user's name. */
export function loginsFrom(all: readonly Mentions[], usualUsers: readonly string[]): Login[] {
  const mentioned = (what: keyof typeof inText): string[] => uniq(all.flatMap((mentions) => mentions[what]));
  const users = uniq([...usualUsers, ...mentioned('users').slice(0, maxUsers)]);
  const passwords = mentioned('passwords').slice(0, maxPasswords);
  return users.flatMap((user) => uniq(['', ...passwords, user]).map((password) => ({ user, password })));
}

/**
 * The application's own database comes first, because settings and replication may be for that one alone.
 *
 * @param hosts the names of the server
 */
export function databasesFrom(all: readonly Mentions[], hosts: readonly string[]): (string | undefined)[] {
  const inUrls = all.flatMap(({ urls }) => urls).filter(({ host }) => hosts.includes(host));
  const names = uniq([...inUrls.map(({ database }) => database), ...all.flatMap(({ databases }) => databases)]);
  return [...names.slice(0, maxDatabases), undefined];
}
