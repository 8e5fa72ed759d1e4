ARG BASE
FROM ${BASE}
COPY entrypoint.sh /
RUN rm -rf /etc/mysql /var/lib/mysql && mkdir -p /etc/mysql/conf.d /var/lib/mysql /docker-entrypoint-initdb.d
COPY my.cnf /etc/mysql/
RUN mariadb-install-db --datadir=/empty --skip-test-db --force >/dev/null
VOLUME /var/lib/mysql
EXPOSE 3306
ENTRYPOINT ["bash", "/entrypoint.sh"]
CMD ["mariadbd"]
