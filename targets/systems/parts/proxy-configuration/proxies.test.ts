import { X509Certificate } from 'node:crypto';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { fault, historyOf, ok } from '#checkers/lib/history.fixture';
import { configure } from '#harness/configuration/configure';
import type { Configuration } from '#harness/core/model/configuration';
import type { History, Json } from '#harness/core/model/types';
import type { Target } from '#targets/catalogue/flaws';
import { envoy } from '../../envoy/patterns.ts';
import { haproxy } from '../../haproxy/patterns.ts';
import { nginx } from '../../nginx/patterns.ts';
import { folderWith } from '../../testing/run-configuration.ts';
import { failures } from './backend.ts';
import { selfSignedPem } from './certificate.ts';
import { executedOnce, outages } from './checkers.ts';
import { exampleOf, patienceMs } from './routes.ts';

/** Adapts the first file, and returns the text of all files as the proxy gets them. */
function adapted(target: Target, files: Readonly<Record<string, string>>, set: Readonly<Record<string, string>> = {}) {
  const { copies, deployment } = configure(target, {
    target: target.name,
    configuration: target.configuration as Configuration,
    files: Object.keys(files).slice(0, 1),
    set,
    folder: folderWith(files),
  });
  const texts = copies.flatMap((copy) => copy.mounts()).map((mount) => ('content' in mount ? mount.content : ''));
  return { text: texts.join(''), deployment };
}

const outside = /10\.0\.|example\.com/;

const haproxyFile = `global
  log 10.0.0.9:514 local0
resolvers dns
  nameserver a 10.0.0.2:53
defaults
  timeout server 5s # a comment

listen shop
  bind 10.0.0.1:80
  server spare 10.0.1.3:80 backup
  server a a.example.com:80 check addr 10.0.1.9 port 81
`;

const nginxFile = `events {}
http {
  resolver 10.0.0.2;
  access_log syslog:server=10.0.0.9,tag=web;
  upstream shop { server 10.0.1.3 backup; server a.example.com:80 max_fails=2; }
  server {
    listen 10.0.0.1:80; # server 1.2.3.4;
    location / { proxy_pass http://shop; }
    location /b/ { proxy_pass "http://b.example.com:81/inner/"; }
  }
}
`;

const envoyFile = `stats_sinks:
  - typed_config: { address: { socket_address: { address: 10.0.0.9, port_value: 8125 } } }
static_resources:
  listeners:
    - address: { socketAddress: { address: 10.0.0.1, portValue: 80 } }
  clusters:
    - name: shop
      type: STRICT_DNS
      load_assignment:
        endpoints:
          - lb_endpoints:
              - endpoint:
                  address:
                    socket_address:
                      address: a.example.com
                      port_value: 80
`;

describe.each([
  ['haproxy', haproxy, haproxyFile, 'server a <n2>:9001 check'],
  ['nginx', nginx, nginxFile, 'server <n2>:9001 max_fails=2;'],
  ['envoy', envoy, envoyFile, 'address: "<n2>"'],
])('%s', (_, target, file, firstServer) => {
  const { length } = file.split('\n');

  test('no address of the file remains, and the first active server is the one that gets the faults', () => {
    const { text } = adapted(target, { file });
    expect(text).not.toMatch(outside);
    expect(text).toContain(firstServer);
    expect(text.split('\n')).toHaveLength(length);
  });

  test('CRLF and a byte order mark reach the server, with the same adaptations', () => {
    const windows = (text: string): string => `\uFEFF${text.replaceAll('\n', '\r\n')}`;
    expect(adapted(target, { file: windows(file) }).text).toBe(windows(adapted(target, { file }).text));
  });
});

test('--set adds a setting to the right section without moving a line', () => {
  expect(adapted(haproxy, { file: haproxyFile }, { retries: '5' }).text).toContain('comment\n    retries 5\nlisten');
  expect(adapted(nginx, { file: nginxFile }, { proxy_read_timeout: '5s' }).text).toContain(
    'http { proxy_read_timeout 5s;\n',
  );
  expect(() => adapted(envoy, { file: envoyFile }, { 'route.timeout': '1s' })).toThrow('cannot be added');
});

test('nginx finds includes from the main file, and their directives belong to the block around the include', () => {
  const { deployment } = adapted(nginx, {
    'nginx.conf': 'events {} http { include sites/*; }',
    'sites/shop': 'upstream shop { include servers.conf; } server { location / { proxy_pass http://shop; } }',
    'servers.conf': 'server 10.0.1.1; server 10.0.1.2;',
  });
  expect(deployment.topology).toBe('one proxy and 2 backends for the servers of shop (2)');
});

test('HAProxy gets a malformed address unchanged, so that it refuses it', () => {
  const file = haproxyFile.replace('a.example.com', '10.0.1.300');
  expect(adapted(haproxy, { file }).text).toContain('server a 10.0.1.300:80 check\n');
});

test('nginx runs without its dynamic modules and its stream block, with whatever that includes', () => {
  const main = `load_module a.so;\n${nginxFile}stream {\n include feed.conf;\n}\n`;
  const { text, deployment } = adapted(nginx, { main, 'feed.conf': 'server { proxy_pass feed.example.com:7000; }' });
  expect(text).not.toMatch(/load_module|\bstream|feed/);
  expect(() => deployment.explain?.(['[emerg] unknown directive "geoip_country"'])).toThrow('a dynamic module');
});

test("a link to the production machine's path leads to the copy beside the main file", () => {
  const folder = folderWith({ 'nginx.conf': 'events {} http { include shop; }', 'available/a': 'gzip on;' });
  symlinkSync('/etc/pitchpole-test/available/a', join(folder, 'shop'));
  const configuration = nginx.configuration as Configuration;
  const { copies } = configure(nginx, { target: 'nginx', configuration, files: ['nginx.conf'], set: {}, folder });
  expect(copies[0]?.last('gzip')).toMatchObject({ file: 'shop', line: 1 });
});

test.each([
  [haproxy, 'global\n  lua-load /etc/haproxy/a.lua\n', 'file:2 uses Lua'],
  [nginx, 'events {}\nstream { server { listen 5432; } }\n', 'file:2 uses the stream module'],
  [envoy, 'dynamic_resources:\n  ads_config: { api_type: GRPC }\n', 'file:2 uses xDS'],
])('a feature that cannot run is not blamed on the file (%#)', (target, file, message) => {
  expect(() => adapted(target, { file })).toThrow(message);
});

test.each([String.raw`^/api/v\d+/(users|orders)/[^/]+$`, String.raw`\.(php|cgi)$`, '^/a/.*'])(
  'finds a text that matches %s',
  (pattern) => expect(exampleOf(pattern)).toMatch(new RegExp(pattern)),
);

test('the certificate is signed by its own key and valid for the given names', () => {
  const certificate = new X509Certificate(selfSignedPem(['a.example.com']));
  expect(certificate.verify(certificate.publicKey)).toBe(true);
  expect(certificate.checkHost('a.example.com')).toBe('a.example.com');
});

describe('executedOnce', () => {
  const validityOf = (output: readonly Json[]) =>
    executedOnce.check({ operations: [{ action: 'read', completion: { type: 'ok', output } }] } as unknown as History)
      .valid;
  const failed = failures.map((failure, id) => ({ id, route: '/a', node: 'n2', failure }));

  test('passes only if every route met every kind of failure', () => {
    expect(validityOf(failed)).toBe('valid');
    expect(validityOf([...failed, { id: 9, route: '/b', node: 'n3' }])).toBe('unknown');
  });

  test('fails if a request was executed twice', () => {
    expect(validityOf([...failed, { id: 0, route: '/a', node: 'n3' }])).toBe('invalid');
  });
});

describe('outages', () => {
  const [pausedAt, resumedAt] = [3000, 13_000];

  /** The result for a proxy that sends every request to the paused backend until `ejectedAt`. Times are in ms. */
  function summaryOf(ejectedAt: number) {
    const operations = Array.from({ length: 140 }, (_, id) => {
      const calledAt = 50 + 100 * id;
      const answeredAt = calledAt >= pausedAt && calledAt < ejectedAt ? Math.max(calledAt, resumedAt) : calledAt;
      const answered = ok('add', id, { group: 'shop', backend: 'n2' }, calledAt, answeredAt + 1);
      if (answeredAt - calledAt < patienceMs) return answered;
      return { ...answered, completion: { type: 'info', error: 'shop: no response' } } as const;
    });
    return outages.check(historyOf({ operations, faults: [fault('pause', ['n2'], pausedAt, resumedAt)] })).summary;
  }

  test('measures how long a proxy takes to eject a silent backend', () => {
    expect(summaryOf(pausedAt + 4000)).toBe('Silent backend: requests failed for 3.95 s (40 of 100)');
  });

  test('requests that succeed because the backend resumes are no recovery', () => {
    expect(summaryOf(Infinity)).toMatch(/^Silent backend: requests still failed when it came back after 10/);
  });
});
