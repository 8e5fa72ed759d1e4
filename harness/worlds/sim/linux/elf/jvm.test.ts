import { expect, test } from 'vitest';
import type { Inode } from '../files/inode.ts';
import { withJvmFlag } from './jvm.ts';

const program = (lastPath: string, content: string) =>
  ({ lastPath, read: () => Buffer.from(content) }) as unknown as Inode;
const launcher = program('/jdk/bin/java', '\0libjli.so\0');

test('a JVM gets its flag once, and before those of the user', () => {
  const args = withJvmFlag(launcher, ['java', '-XX:+BackgroundCompilation', 'Main']);
  expect(args).toEqual(['java', '-Xbatch', '-XX:+BackgroundCompilation', 'Main']);
  expect(withJvmFlag(launcher, args)).toEqual(args);
});

test.each([
  ['another tool of the JDK', program('/jdk/bin/keytool', '\0libjli.so\0')],
  ['another program of that name', program('/own/java', '\0libc.so.6\0')],
])('%s keeps its arguments', (_, inode) => {
  expect(withJvmFlag(inode, ['name', 'word'])).toEqual(['name', 'word']);
});
