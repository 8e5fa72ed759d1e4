ARG BASE
FROM ${BASE}
RUN ln -s /opt/nats/go/nats-server /nats-server
EXPOSE 4222 6222 8222
ENTRYPOINT ["/nats-server"]
