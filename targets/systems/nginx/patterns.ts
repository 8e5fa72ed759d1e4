/** The `nginx` target: an upstream group and the `proxy_next_upstream` policy. */

import { defineTarget } from '../../catalogue/define.ts';
import { fromConda } from '../parts/conda.ts';
import { servicePort } from '../parts/http.ts';
import { proxy, proxyPatterns, proxySystem } from '../parts/proxy.ts';
import { script, writeFile } from '../parts/shell.ts';
import { configurationFor } from './configuration/index.ts';

const image = {
  name: 'nginx',
  // The modules are for validating a user's `stream` and `mail` blocks.
  packages: ['nginx', 'libnginx-mod-stream', 'libnginx-mod-mail'],
  atVersion: fromConda('nginx', 'ln -s /opt/nginx/conda/bin/nginx /usr/local/bin'),
  official: { repositories: ['nginx'] },
};

const system = proxySystem(image, (backends, { nextUpstream }) =>
  script(
    writeFile(
      '/tmp/nginx.conf',
      `daemon off;
user nobody nogroup;
error_log stderr;
events {}
http {
  access_log off;
  upstream backends { ${backends.map((node) => `server ${node}:${servicePort} max_fails=0;`).join(' ')} }
  server {
    listen ${servicePort};
    proxy_connect_timeout 500ms;
    proxy_read_timeout 1s;
    proxy_next_upstream ${nextUpstream};
    location / { proxy_pass http://backends; }
  }
}`,
    ),
    'exec nginx -c /tmp/nginx.conf',
  ),
);

export const nginx = defineTarget({
  ...proxy,
  name: 'nginx',
  configuration: configurationFor(image),
  reference: { method: 'POST', nextUpstream: 'error timeout' },
  system,
  patterns: proxyPatterns('nginx', {
    section: 'nginx: ngx_http_proxy_module, `proxy_next_upstream`',
    flaws: {
      get: { about: 'the request is a GET, which is retried by default', switches: { method: 'GET' } },
      'non-idempotent': {
        about: 'POST requests are retried too',
        switches: { nextUpstream: 'error timeout non_idempotent' },
      },
    },
  }),
});
