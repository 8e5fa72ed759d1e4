import { expect, test } from 'vitest';
import { callersIn } from './connections.ts';
import { counterRules, parseCounters } from './counters.ts';

test('the counting rules neither accept nor drop a packet', () => {
  const targets = [...counterRules('ab12', '198.19.1.11', ['198.19.1.12']).matchAll(/-j (\S+)/g)];
  expect(new Set(targets.map(([, target]) => target))).toEqual(new Set(['RETURN', 'PP-ab12-COUNT']));
});

test('counts are read from the counting chain only', () => {
  const link = '-s 198.19.1.11/32 -d 198.19.1.12/32';
  const saved = [
    '[9:540] -A PP-ab12-COUNT -p udp -m udp --dport 7499 -j RETURN',
    `[7:700] -A PP-ab12-COUNT ${link} -p tcp -m tcp --tcp-flags PSH PSH`,
    `[1:60] -A PP-ab12-COUNT ${link} -p tcp -m tcp --tcp-flags FIN,SYN,RST,ACK SYN`,
    `[2:90] -A PP-ab12-COUNT ${link} -p udp`,
    `[5:300] -A PP-ab12-OUT ${link} ! -p udp -j DROP`,
  ].join('\n');
  expect(Object.fromEntries(parseCounters('ab12', saved))).toEqual({
    '198.19.1.11 198.19.1.12 data': 7,
    '198.19.1.11 198.19.1.12 syn': 1,
    '198.19.1.11 198.19.1.12 udp': 2,
  });
});

test.each([
  ['tcp', '00000000', ''],
  ['tcp6', '0'.repeat(32), '0000000000000000FFFF0000'],
])('in the %s table, callers are the other ends of connections to a listening port', (_, any, prefix) => {
  const table = [
    'sl local_address rem_address st',
    `0: ${any}:1538 ${any}:0000 0A`,
    `1: ${prefix}0B0113C6:1538 ${prefix}0C0113C6:A001 01`,
    `2: ${prefix}0B0113C6:A002 ${prefix}0D0113C6:18EB 01`,
  ].join('\n');
  expect(callersIn(table)).toEqual(['198.19.1.12']);
});
