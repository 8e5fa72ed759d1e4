ARG BASE
FROM ${BASE}
RUN mkdir -p /var/lib/rabbitmq /etc/rabbitmq/conf.d \
  && printf '%s\n' 'loopback_users.guest = false' 'log.console = true' >/etc/rabbitmq/conf.d/10-defaults.conf
ENV PATH=/opt/rabbitmq/conda/bin:$PATH HOME=/var/lib/rabbitmq LANG=C.UTF-8
ENV RABBITMQ_MNESIA_BASE=/var/lib/rabbitmq/mnesia RABBITMQ_CONFIG_FILE=/etc/rabbitmq/rabbitmq.conf RABBITMQ_CONFIG_FILES=/etc/rabbitmq/conf.d
VOLUME /var/lib/rabbitmq
EXPOSE 4369 5671 5672 25672
CMD ["rabbitmq-server"]
