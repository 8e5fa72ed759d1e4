ARG BASE
FROM ${BASE}
COPY entrypoint.sh /
COPY mongosh.cjs /usr/local/bin/mongosh
RUN chmod +x /usr/local/bin/mongosh && mkdir -p /data/db /data/configdb /docker-entrypoint-initdb.d && chown -R nobody /data
ENV PATH=/opt/mongo/conda/bin:$PATH NODE_PATH=/opt/mongo/npm/node_modules
VOLUME /data/db /data/configdb
EXPOSE 27017
ENTRYPOINT ["bash", "/entrypoint.sh"]
CMD ["mongod"]
