# Group Replication with a single primary. A job founds the group.
x-member: &member
  image: mysql:9.6
  environment: { MYSQL_ROOT_PASSWORD: g8-root-Kc }
  configs:
    - source: group
      target: /etc/mysql/conf.d/group.cnf

services:
  db1: { <<: *member, command: "--server-id=1 --report-host=db1 --loose-group-replication-local-address=db1:33061" }
  db2: { <<: *member, command: "--server-id=2 --report-host=db2 --loose-group-replication-local-address=db2:33061" }
  db3: { <<: *member, command: "--server-id=3 --report-host=db3 --loose-group-replication-local-address=db3:33061" }
  found:
    image: mysql:9.6
    environment: { MYSQL_PWD: g8-root-Kc }
    command:
      - bash
      - -ec
      - |
        for host in db1 db2 db3; do
          until mysqladmin -h $$host -uroot status; do sleep 1; done
          mysql -h $$host -uroot <<END
            RESET BINARY LOGS AND GTIDS;
            CHANGE REPLICATION SOURCE TO SOURCE_USER = 'root', SOURCE_PASSWORD = '$$MYSQL_PWD' FOR CHANNEL 'group_replication_recovery';
            SET GLOBAL group_replication_bootstrap_group = '$$host' = 'db1';
            START GROUP_REPLICATION;
            SET GLOBAL group_replication_bootstrap_group = OFF;
            SET PERSIST group_replication_start_on_boot = ON;
        END
        done

configs:
  group:
    content: |
      [mysqld]
      gtid_mode = ON
      enforce_gtid_consistency = ON
      plugin_load_add = group_replication.so
      loose_group_replication_group_name = aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa
      loose_group_replication_group_seeds = db1:33061,db2:33061,db3:33061
      loose_group_replication_member_expel_timeout = ${EXPEL:-5}
      loose_group_replication_start_on_boot = OFF
      loose_group_replication_recovery_get_public_key = ON
