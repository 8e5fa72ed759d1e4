/** The `haproxy` target: health-checked backends and the `retry-on` policy. */

import { defineTarget } from '../../catalogue/define.ts';
import { servicePort } from '../parts/http.ts';
import { proxy, proxyPatterns, proxySystem } from '../parts/proxy.ts';
import { script, writeFile } from '../parts/shell.ts';
import { configurationFor } from './configuration/index.ts';

const image = { name: 'haproxy', packages: ['haproxy'], official: { repositories: ['haproxy'] } };

const system = proxySystem(image, (backends, { retryOn }) =>
  script(
    writeFile(
      '/tmp/haproxy.cfg',
      `global
  maxconn 256
listen service
  bind :${servicePort}
  mode http
  balance roundrobin
  timeout connect 500ms
  timeout server 1s
  timeout client 60s
  option redispatch 1
  option http-server-close
  option httpchk GET /health
  retry-on ${retryOn}
${backends.map((node) => `  server ${node} ${node}:${servicePort} check inter 500ms fall 2`).join('\n')}`,
    ),
    'exec haproxy -db -f /tmp/haproxy.cfg',
  ),
);

export const haproxy = defineTarget({
  ...proxy,
  name: 'haproxy',
  configuration: configurationFor(image),
  reference: { retryOn: 'conn-failure' },
  system,
  patterns: proxyPatterns('haproxy', {
    section: 'HAProxy: Configuration Manual, `retry-on`',
    flaws: {
      'all-errors': { about: '`retry-on all-retryable-errors`', switches: { retryOn: 'all-retryable-errors' } },
    },
  }),
});
