ARG BASE
FROM ${BASE}
COPY run.sh /
RUN mkdir -p /var/lib/kafka/data /etc/kafka/secrets /mnt/shared/config
VOLUME /etc/kafka/secrets /var/lib/kafka/data /mnt/shared/config
EXPOSE 9092
CMD ["bash", "/run.sh"]
