ARG BASE
FROM ${BASE}
WORKDIR /data
VOLUME /data
EXPOSE 6379
COPY entrypoint.sh /
ENTRYPOINT ["sh", "/entrypoint.sh"]
CMD ["redis-server"]
