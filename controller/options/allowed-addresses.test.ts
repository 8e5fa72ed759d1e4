import { expect, test } from 'vitest';
import { parseAllowedAddress } from './allowed-addresses.ts';

test('an allowed address is an address or a network, with or without a port', () => {
  expect(parseAllowedAddress('192.0.2.1:5432')).toEqual({ address: '192.0.2.1', port: 5432 });
  expect(parseAllowedAddress('192.0.2.0/24')).toEqual({ address: '192.0.2.0/24' });
});

test.each(['db.example', '192.0.2', '192.0.2.0/33', '192.0.2.1:0', '192.0.2.1:70000', '::1'])(
  '`%s` is refused',
  (text) => {
    expect(() => parseAllowedAddress(text)).toThrow(`--allow-address does not take \`${text}\``);
  },
);
