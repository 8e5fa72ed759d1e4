ARG BASE
FROM ${BASE}
COPY entrypoint.sh /
RUN mkdir -p /conf /data /datalog /logs
VOLUME /data /datalog /logs
EXPOSE 2181 2888 3888 8080
CMD ["bash", "/entrypoint.sh"]
