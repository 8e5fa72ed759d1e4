import { expect, test } from 'vitest';
import { containerOptions } from './container-options.ts';

const address = '02:42:ac:11:00:09';

test.each([
  ['1.41', address],
  ['1.44', undefined],
  ['1.52', undefined],
])('with API %s, the container-wide MAC address is %s', (apiVersion, expected) => {
  const limits = { Memory: 0, NanoCpus: 0, PidsLimit: 0 };
  const placement = { id: 'a', run: 'r', labels: {}, network: 'n', address: '', binds: [], limits, apiVersion };
  const options = containerOptions({ image: 'a', ports: [], runtimeOptions: { mac_address: address } }, 'a', placement);
  expect(options.MacAddress).toBe(expected);
  expect(options.NetworkingConfig?.EndpointsConfig?.n?.MacAddress).toBe(address);
});
