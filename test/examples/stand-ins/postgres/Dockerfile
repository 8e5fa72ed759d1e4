ARG BASE
FROM ${BASE}
COPY entrypoint.sh /
RUN echo "listen_addresses = '*'" >>/usr/share/postgresql/15/postgresql.conf.sample && mkdir -p /docker-entrypoint-initdb.d
ENV PATH=/usr/lib/postgresql/15/bin:$PATH PGDATA=/var/lib/postgresql/data
VOLUME /var/lib/postgresql/data
EXPOSE 5432
STOPSIGNAL SIGINT
ENTRYPOINT ["bash", "/entrypoint.sh"]
CMD ["postgres"]
