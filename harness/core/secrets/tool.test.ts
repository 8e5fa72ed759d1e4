import { expect, it } from 'vitest';
import { createSecrets } from './secrets.ts';
import { learnArguments, learnOutput } from './tool.ts';

function maskAfter(command: readonly string[], output = ''): (text: string) => string {
  const secrets = createSecrets();
  learnArguments(secrets, command);
  learnOutput(secrets, command, output);
  return secrets.mask;
}

it.each([
  ['mysql', '-pswordfish'],
  ['mongosh', '-p', 'swordfish'],
  ['redis-cli', '-a', 'swordfish'],
  ['redis-cli', 'config', 'set', 'requirepass', 'swordfish'],
  ['curl', '-u', 'ann:swordfish'],
  ['curl', '-uann:swordfish', 'localhost'],
  ['etcdctl', '--user=ann:swordfish', 'get'],
  ['tool', '-password', 'swordfish'],
  ['env', 'REDISCLI_AUTH=swordfish', 'redis-cli'],
  ['psql', 'postgres://ann:swordfish@db'],
  ['psql', '-c', "ALTER ROLE ann PASSWORD 'swordfish'"],
  ['sh', '-c', `true; mysql -p'swordfish' -e "SELECT 1"`],
])('learns the password of %s %s', (...command) => {
  expect(maskAfter(command)(`swordfish was refused: ${command.join(' ')}`)).not.toContain('swordfish');
});

const token = 'q8Zr71kLmq8Zr71kLm/+aa';

it.each([
  ['init', `root_token: ${token}\n`],
  ['init', `Unseal Key 1: ${token}\r\n`],
  ['init', `Key      Value\ntoken    ${token}\n`],
  ['init', JSON.stringify({ unsealKeys: ['other', token] }, null, 2)],
  ['cat /run/secrets/db', `${token}\n`],
])('learns what `%s` prints as %j', (command, output) => {
  expect(maskAfter(command.split(' '), output)(`saw ${token} here`)).toBe('saw *** here');
});

it('leaves ports, paths, users and the names of records', () => {
  const script = 'mkdir -p /data/a; psql -p5432 -p 5433 -U ann; get --key order-17';
  const mask = maskAfter(['sh', '-c', `${script} --password hunter2`], 'order-18\n');
  const text = '/data/a -p5432 5433 ann order-17 order-18';
  expect(mask(text)).toBe(text);
});
