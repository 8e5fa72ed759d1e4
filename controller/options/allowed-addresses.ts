/** Parses `--allow-address`, and prints it for a replay command. */
import { isIPv4 } from 'node:net';
import type { AllowedAddress } from '../../harness/core/model/stack/allowed-address.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { type Reader, words } from './values.ts';

export const readAllowedAddresses: Reader<readonly string[]> = (text, name) => {
  const items = words(text, name).flatMap((item) => item.split(','));
  for (const item of items) parseAllowedAddress(item, name);
  return items;
};

/** @throws HarnessError unless it is such as `172.17.0.1`, `172.17.0.1:5432` or `10.0.0.0/8` */
export function parseAllowedAddress(text: string, name = '--allow-address'): AllowedAddress {
  const [, address = '', host = '', bits = '32', port] = /^(([\d.]+)(?:\/(\d+))?)(?::([1-9]\d*))?$/.exec(text) ?? [];
  if (isIPv4(host) && Number(bits) <= 32 && Number(port ?? 1) <= 65_535)
    return port === undefined ? { address } : { address, port: Number(port) };
  throw new HarnessError({
    code: 'bad-usage',
    message: `${name} does not take \`${text}\`.`,
    hint: 'Give an IPv4 address or network, with or without a port, such as 172.17.0.1:5432 or 10.0.0.0/8.',
  });
}

export const allowAddressFlags = (addresses: readonly string[] = []): string[] =>
  addresses.flatMap((address) => ['--allow-address', address]);
