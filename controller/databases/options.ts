/** The settings for the databases of a Compose file. */

import { parseDuration } from '../../harness/core/util/duration.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { optional, restricted } from '../options/row.ts';
import { readAssignments } from '../options/set.ts';
import * as read from '../options/values.ts';

/** The key of a value that is for each database without one of its own. */
export const forAll = '*';

/** Reads `value` or `database=value`, a JSON list of those, or a JSON object of values by database. */
const byDatabase =
  (isValid: (value: string) => boolean, expected: string): read.Reader<Readonly<Record<string, string>>> =>
  (text, source) => {
    const given = text.startsWith('{')
      ? Object.entries(readAssignments(text, source)).map(([name, value]) => `${name}=${value}`)
      : read.words(text, source);
    const entries = given.map((item) => {
      const [, name = forAll, value = ''] = /^(?:([^=]+)=)?(.*)$/s.exec(item) ?? [];
      if (!isValid(value)) throw read.badValue(item, source, expected);
      return [name, value];
    });
    return Object.fromEntries(entries);
  };

const isDuration = (text: string): boolean => (parseDuration(text) ?? 0) > 0;

/** The message does not repeat the value. */
const readLogins: read.Reader<readonly { readonly user: string; readonly password: string }[]> = (text, source) =>
  read.words(text, source).map((item) => {
    const [, user, password] = /^([^:]*):(.*)$/s.exec(item) ?? [];
    if (user !== undefined && password !== undefined) return { user, password };
    throw new HarnessError({
      code: 'bad-usage',
      message: `${source} has no colon.`,
      hint: 'Write user:password, or :password if the server has no users.',
    });
  });

const repeated = { repeats: true, data: true } as const;

export const databaseRows = {
  compose: optional({
    flags: '--compose <file>',
    // PITCHPOLE_COMPOSE chooses the program that reads the file.
    variable: 'PITCHPOLE_COMPOSE_FILE',
    about: 'Test the databases of this Compose file, or run the command after `--` against it. May be repeated',
    read: read.words,
    ...repeated,
    fallbackText: 'COMPOSE_FILE, or the file in this folder',
    restrictions: ['patternsOnlyAsFlag'],
  }),
  ...restricted(
    {
      writes: optional({
        flags: '--writes <name=value>',
        about: 'Write as your application does, such as acks=1 for Kafka or wait=1 for Redis. May be repeated',
        read: readAssignments,
        ...repeated,
        fallbackText: 'as the usual driver does',
      }),
      maxLoss: optional({
        flags: '--max-loss <time>',
        about:
          'Accept that a fault loses the acknowledged writes of this long, such as 5s, or `any`. Write cache=any for one database. May be repeated',
        read: byDatabase(
          (value) => value === 'none' || value === 'any' || isDuration(value),
          'none, any or a duration such as 5s',
        ),
        ...repeated,
        fallbackText: 'none',
      }),
      maxDowntime: optional({
        flags: '--max-downtime <time>',
        about:
          'Fail if a fault stops all writes for longer than this, such as 40s. Write db=40s for one database. May be repeated',
        read: byDatabase(isDuration, 'a duration such as 40s'),
        ...repeated,
        fallbackText: 'it must only recover',
      }),
      login: optional({
        flags: '--login <user:password>',
        about: 'Log in to a database like this. It is never stored. May be repeated',
        read: readLogins,
        ...repeated,
        fallbackText: 'the logins that the stack has',
      }),
      clientCert: optional({
        flags: '--client-cert <file>',
        about:
          'Show the certificate and key in this PEM file to a database that wants one. Repeat it if they are in two files',
        read: read.words,
        ...repeated,
        fallbackText: 'the certificates that the stack has',
      }),
    },
    ['needsDatabase'],
  ),
};
