/** The copies that the containers of etcd, MySQL, memcached, Consul and Kafka get. One file, so that the targets load once. */
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { consul } from '../consul/patterns.ts';
import { etcd } from '../etcd/patterns.ts';
import { kafka } from '../kafka/patterns.ts';
import { memcached } from '../memcached/patterns.ts';
import { mysql } from '../mysql/patterns.ts';
import { configured } from './configured.ts';

/** As an editor on Windows may save it. */
const windows = (...lines: readonly string[]): string => `\uFEFF${lines.join('\r\n')}\r\n`;

describe('etcd', () => {
  const cluster = ['name: b', 'initial-cluster: a=https://10.0.0.1:2380,b=https://10.0.0.2:2380'];
  const tls = [...cluster, 'listen-peer-urls: https://10.0.0.2:2380 # own'];

  it('gives each member its name and address, and turns TLS off', () => {
    const text = windows(...tls, 'peer-transport-security:', '  cert-file: /a.crt', '  key-file: /a.key');
    const [copy = ''] = configured(etcd, { 'etcd.yml': text }).textsAt('n2');
    expect(copy).toMatch(/^\uFEFFname: a\r\n/);
    expect(parse(copy)).toMatchObject({
      'initial-cluster': 'b=http://n1:2380,a=http://n2:2380',
      'listen-peer-urls': 'http://0.0.0.0:2380',
      'peer-transport-security': { 'cert-file': '', 'key-file': '' },
    });
  });

  it('keeps TLS without certificates, for etcd to refuse', () => {
    const [copy] = configured(etcd, { 'etcd.yml': windows(...tls) }).textsAt('n1');
    expect(copy).toContain('listen-peer-urls: "https://0.0.0.0:2380" # own\r\n');
  });

  it('adds settings to a file in JSON', () => {
    const [copy = ''] = configured(etcd, { 'etcd.json': '{"name": "a"}' }, { 'snapshot-count': 5 }).textsAt('n1');
    expect(parse(copy)).toMatchObject({ name: 'a', 'snapshot-count': 5, 'data-dir': '/data/etcd' });
  });
});

describe('MySQL', () => {
  it("changes only the server's groups, also in included files", () => {
    const files = {
      'my.cnf': windows('[client]', 'port = 1', '[mysqld]', 'port = 2', '!includedir /etc/pitchpole-test/conf.d/'),
      'conf.d/a.cnf': '[server]\nlog-bin = "/var/log/bin" # c\nloose-innodb-buffer-pool-size=8G\n[mysqldump]\nquick\n',
    };
    expect(configured(mysql, files, { sync_binlog: 0 }).textsAt('n1')).toEqual([
      `${windows('[client]', 'port = 1', '[mysqld]', '', '!includedir /config/primary/1')}[mysqld]\nsync_binlog = 0\n[mysqld]\nskip_name_resolve = ON\n`,
      '[server]\nlog-bin = bin\nloose-innodb-buffer-pool-size = 256M\n[mysqldump]\nquick\n',
    ]);
  });

  it('derives a replica from the file of a semisynchronous primary', () => {
    const text = '[mysqld]\nserver-id=1\nrpl_semi_sync_source_enabled\n';
    const [copy] = configured(mysql, { 'my.cnf': text }).textsAt('n2');
    expect(copy).toMatch(/server-id = 1001\n.*source_enabled = OFF\n.*semisync_replica.so.*replica_enabled = ON/s);
  });

  it('refuses Group Replication', () => {
    const text = '[mysqld]\nloose-group_replication_group_name = a\n';
    expect(() => configured(mysql, { 'my.cnf': text })).toThrow('my.cnf:2 configures Group Replication');
  });
});

describe('memcached', () => {
  it('knows short and long options and the items of -o', () => {
    const text = windows('# a', '-m 32768 -L # large', '-l 10.0.0.1', '--user=a', '-o modern,hashpower=20', '-c65536');
    expect(configured(memcached, { 'm.conf': text }, { hashpower: 18, threads: 2 }).textsAt('n1')).toEqual([
      `${windows('# a', '--memory-limit=1024 -L # large', '', '--user=nobody', '-o modern,hashpower=18', '--conn-limit=16384')}--threads=2\n`,
    ]);
  });

  it('refuses a server that its client cannot talk to', () => {
    expect(() => configured(memcached, { 'm.conf': '-m 64\n-S\n' })).toThrow('m.conf:2 sets `enable-sasl`');
  });
});

describe('Consul', () => {
  it('adapts HCL, and adds a setting to the block that exists', () => {
    const head = ['server = true // a', '/* bind_addr = "b" */'];
    const text = windows(...head, 'retry_join = [', '  "10.0.0.1",', ']', 'performance {', '}');
    const [copy] = configured(consul, { 'c.hcl': text }, { 'performance.raft_multiplier': 2 }).textsAt('n1');
    expect(copy).toContain(
      windows(...head, 'retry_join = ["n1","n2","n3"]', '', '', 'performance { raft_multiplier = 2 ', '}'),
    );
  });

  it('keeps JSON valid, and adds no peers to a file without any', () => {
    const text = '{\r\n"server": true, "ports": {"https": 8501},\r\n"encrypt": "c2VjcmV0", "ca_file": "/ca.pem"}';
    const { textsAt, mask } = configured(consul, { 'c.json': text }, { 'performance.raft_multiplier': 1 });
    expect(JSON.parse(textsAt('n1').join())).toEqual({
      server: true,
      ports: { https: -1 },
      encrypt: 'c2VjcmV0',
      ca_file: '',
      performance: { raft_multiplier: 1 },
      client_addr: '0.0.0.0',
      data_dir: '/data/consul',
      disable_update_check: true,
    });
    expect(mask('c2VjcmV0')).not.toContain('c2VjcmV0');
  });

  it("refuses a client agent's file", () => {
    expect(() => configured(consul, { 'c.hcl': 'data_dir = "/a"\n' })).toThrow('configures a client agent');
  });
});

describe('Kafka', () => {
  it('reads continued lines and every separator, and removes what needs a login', () => {
    const login = ['sasl.jaas.config=a \\', '  password="hunter2";'];
    const text = windows('# a', 'process.roles : broker', ...login, '! ssl.a=b', 'node.id 7', 'num.io.threads=2');
    const { textsAt, mask } = configured(kafka, { 's.properties': text });
    expect(textsAt('n2').join()).toContain(
      windows('# a', 'process.roles=broker,controller', '', '', '! ssl.a=b', 'node.id=2', 'num.io.threads=2'),
    );
    expect(mask('hunter2')).not.toContain('hunter2');
  });

  it('does not read a setting that follows a byte order mark, as in Java', () => {
    const { deployment } = configured(kafka, { 's.properties': windows('default.replication.factor=1') });
    expect(deployment.topology).toContain('replication factor of 3');
  });

  it("takes a number for the producers' acks", () => {
    expect(configured(kafka, { 's.properties': 'node.id=1\n' }, { acks: 1 }).target.reference.acks).toBe('1');
  });
});
