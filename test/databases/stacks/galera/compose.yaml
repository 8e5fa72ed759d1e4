# Three members. The first founds a new cluster at each of its starts.
x-member: &member
  image: mariadb:10.11
  environment: { MARIADB_ROOT_PASSWORD: g6-root-Pd }
  configs:
    - source: galera
      target: /etc/mysql/conf.d/galera.cnf

services:
  db1: { <<: *member, command: --wsrep-new-cluster, volumes: ["db1:/var/lib/mysql"] }
  db2: { <<: *member, depends_on: [db1], volumes: ["db2:/var/lib/mysql"] }
  db3: { <<: *member, depends_on: [db1], volumes: ["db3:/var/lib/mysql"] }

configs:
  galera:
    content: |
      [mariadbd]
      wsrep_on = ON
      wsrep_provider = /usr/lib/galera/libgalera_smm.so
      wsrep_cluster_address = gcomm://db1,db2,db3
      wsrep_provider_options = "gcache.size=8M;evs.suspect_timeout=${SUSPECT:-PT5S}"
      binlog_format = ROW

volumes:
  db1:
  db2:
  db3:
