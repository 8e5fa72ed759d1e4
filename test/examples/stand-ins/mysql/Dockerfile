ARG BASE
FROM ${BASE}
COPY entrypoint.sh /
COPY my.cnf /etc/
ENV PATH=/opt/mysql/conda/bin:$PATH
RUN mkdir -p /etc/mysql/conf.d /var/lib/mysql /docker-entrypoint-initdb.d && chown nobody /var/lib/mysql
VOLUME /var/lib/mysql
EXPOSE 3306 33060
ENTRYPOINT ["bash", "/entrypoint.sh"]
CMD ["mysqld"]
