/** Files that are right on a production machine, with many lines that a test must adapt, and mistakes in those lines. */

interface ProductionFile {
  readonly system: string;
  readonly file: string;
  readonly text: string;
  readonly mistakes: readonly (readonly [right: string, wrong: string])[];
}

export const productionFiles: readonly ProductionFile[] = [
  {
    system: 'redis',
    file: 'redis.conf',
    text: `bind 10.0.0.1 -::1
dir /srv/redis
logfile /srv/log/redis.log
daemonize YES
loadmodule /srv/a.so
tls-port 6380
tls-cert-file /srv/a.crt
tls-key-file /srv/a.key
tls-auth-clients no
appendonly yes
user default off
user app on >app-example ~app:* +@all -@dangerous
`,
    mistakes: [
      ['YES', 'true'],
      ['-::1', '# private'],
      ['tls-port', 'tls-prot'],
      ['tls-key-file', '# tls-key-file'],
    ],
  },
  {
    system: 'redis',
    file: 'sentinel.conf',
    text: `sentinel resolve-hostnames yes
sentinel monitor shop db.invalid 6379 2
sentinel notification-script shop /srv/notify.sh
`,
    mistakes: [
      ['yes', 'no'],
      ['6379 2', '6379 2 # quorum'],
    ],
  },
  {
    system: 'postgres',
    file: 'postgresql.conf',
    text: `listen_addresses = 'db.invalid, 10.0.0.1'
data_directory = '/srv/data'
hba_file = '/srv/pg_hba.conf'
lc_messages = 'de_DE.UTF-8'
log_destination = 'syslog'
shared_preload_libraries = 'citus'
shared_buffers = 64GB
ssl = tru
`,
    mistakes: [
      ['tru', 'enabled'],
      ["'/srv/data'", '/srv/data'],
      ['64GB', '65536mb'],
      ['db.invalid, 10.0.0.1', '0.0.0.0/0'],
    ],
  },
  {
    system: 'postgres',
    file: 'pg_hba.conf',
    text: 'hostssl all all 10.0.0.0/8 cert\nhost all all 0.0.0.0/0 scram-sha-256\n',
    mistakes: [['sha-256', 'sha256']],
  },
  {
    system: 'mysql',
    file: 'my.cnf',
    text: `[mysqld]
user = db
basedir = /srv/mysql
datadir = /srv/data
tmpdir = /srv/tmp
log_error = /srv/log/error.log
ssl_cert = /srv/a.crt
bind-address = 10.0.0.1
mysqlx-bind-address = 127.0.0.1
port = 3307
innodb_buffer_pool_size = 64G
`,
    mistakes: [
      ['3307', 'default'],
      ['64G', '1.5G'],
      ['10.0.0.1', '10.0.0.300'],
    ],
  },
  {
    system: 'etcd',
    file: 'etcd.yml',
    text: `name: a
data-dir: /srv/etcd
logger: zap
log-outputs: [/srv/log/etcd.log]
listen-peer-urls: http://10.0.0.1:2380
initial-advertise-peer-urls: http://10.0.0.1:2380
initial-cluster: a=http://10.0.0.1:2380
advertise-client-urls: https://a.invalid:2379
client-transport-security: { cert-file: /srv/a.crt, key-file: /srv/a.key, client-cert-auth: true }
`,
    mistakes: [
      ['a.invalid:2379', 'a.invalid'],
      ['true', 'required'],
      ['a=http://10.0.0.1', 'a=http://10.0.0.2'],
    ],
  },
  {
    system: 'consul',
    file: 'consul.hcl',
    text: `server = true
bootstrap_expect = 1
bind_addr = "{{ GetInterfaceIP \\"bond0\\" }}"
client_addr = "10.0.0.1"
ca_file = "/srv/ca.pem"
verify_outgoing = true
ports { http = 8080 }
`,
    mistakes: [
      ['8080', '80800'],
      ['10.0.0.1', 'everywhere'],
    ],
  },
  {
    system: 'kafka',
    file: 'server.properties',
    text: `process.roles=broker,controller
node.id=7
controller.quorum.voters=7@a.invalid:9093
controller.listener.names=CONTROLLER
listeners=SSL://a.invalid:9092,CONTROLLER://a.invalid:9093
listener.security.protocol.map=SSL:SSL,CONTROLLER:SSL
inter.broker.listener.name=SSL
ssl.keystore.location=/srv/a.jks
metric.reporters=com.example.Reporter
log.dirs=/srv/kafka
offsets.topic.replication.factor=1
`,
    mistakes: [
      ['id=7', 'id=seven'],
      ['name=SSL', 'name=INTERNAL'],
    ],
  },
  {
    system: 'memcached',
    file: 'memcached.conf',
    text: '-d\n-p 11212\n-u memcache\n-l cache.invalid,10.0.0.1\n-P /srv/memcached.pid\n',
    mistakes: [['11212', '112120']],
  },
  {
    system: 'haproxy',
    file: 'haproxy.cfg',
    text: `global
  log logs.invalid:514 local0
  user proxy-user
  ssl-dh-param-file /srv/dh.pem
listen shop
  mode http
  errorfile 503 /srv/503.http
  bind web.invalid:80 interface bond0
  bind 10.0.0.1:443 ssl crt /srv/a.pem tls-ticket-keys /srv/keys
  server a a.invalid:8080 check addr b.invalid
`,
    mistakes: [
      [':80 ', ':80800 '],
      ['errorfile 503', 'errorfile 999'],
      ['a.invalid:8080', '10.0.0.300:8080'],
    ],
  },
  {
    system: 'nginx',
    file: 'nginx.conf',
    text: `load_module modules/ngx_http_geoip_module.so;
user web;
daemon on;
error_log /srv/log/error.log;
events {}
http {
  resolver dns.invalid valid=5s;
  upstream shop { server a.invalid:8080; }
  server {
    listen 10.0.0.1:443 ssl;
    ssl_certificate /srv/a.crt;
    ssl_certificate_key /srv/a.key;
    ssl_dhparam /srv/dh.pem;
    server_tokens off;
    location / { proxy_pass http://shop; }
  }
}
stream { server { listen 7000; proxy_pass feed.invalid:7000; } }
`,
    mistakes: [
      ['8080', '80800'],
      ['valid=5s', 'valid=soon'],
      ['dh.pem;', 'dh.pem'],
      ['feed.invalid:7000', 'feed.invalid'],
    ],
  },
  {
    system: 'envoy',
    file: 'envoy.yaml',
    text: `admin: { access_log_path: /srv/log/admin.log, address: { socket_address: { address: 127.0.0.1, port_value: 9901 } } }
static_resources:
  listeners:
    - address: { socket_address: { address: 10.0.0.1, port_value: 80 } }
      filter_chains:
        - filters:
            - name: tcp
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
                stat_prefix: shop
                cluster: shop
  clusters:
    - name: shop
      type: STRICT_DNS
      load_assignment:
        cluster_name: shop
        endpoints:
          - lb_endpoints:
              - endpoint: { address: { socket_address: { address: a.invalid, port_value: 8080 } } }
`,
    mistakes: [
      ['9901', '99010'],
      ['10.0.0.1', 'web.invalid'],
    ],
  },
];
