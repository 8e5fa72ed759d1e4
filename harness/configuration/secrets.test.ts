import { expect, test } from 'vitest';
import { syntax as envoy } from '../../targets/systems/envoy/configuration/syntax.ts';
import { syntax as haproxy } from '../../targets/systems/haproxy/configuration/syntax.ts';
import { syntax as nginx } from '../../targets/systems/nginx/configuration/syntax.ts';
import { syntax as postgres } from '../../targets/systems/postgres/configuration/syntax.ts';
import { createMask, secretsIn } from './secrets.ts';
import type { RoleSources } from './sources.ts';

test.each([
  ["archive_command = 'AWS_SECRET_ACCESS_KEY=canary wal-g wal-push %p'", postgres],
  ["restore_command = 'fetch --password canary %f'", postgres],
  ["archive_command = 'PGPASSWORD=''canary'' push %p'", postgres],
  ["archive_command = 'API_TOKEN=$TOKEN push %p'\npassword_encryption = md5", postgres],
  ['backend a\n http-request set-header Authorization "Bearer canary"', haproxy],
  ['backend a\n http-request set-header Authorization Basic\\ canary if TRUE', haproxy],
  ['backend a\n http-check send hdr Host shop hdr X-Api-Key canary', haproxy],
  ['frontend a\n acl known req.hdr(X-Auth) -m str canary', haproxy],
  ['backend a\n http-request set-header X-Token %[var(txn.t)]\n cookie SERVER insert', haproxy],
  ['http { proxy_set_header X-Auth canary; proxy_set_header Cookie $http_cookie; }', nginx],
  [
    'request_headers_to_add:\n- header: { key: x-api-key, value: canary }\n- header: { key: x-zone, value: west }',
    envoy,
  ],
])('only the secret is masked in %j', (text, syntax) => {
  const secrets = secretsIn({ syntax, sources: [], settings: syntax.parse(text) } as unknown as RoleSources);
  expect(createMask(secrets)(text)).toBe(text.replace('canary', '***'));
});
