ARG BASE
FROM ${BASE}
COPY entrypoint.sh /
USER nobody
EXPOSE 5432
CMD ["bash", "/entrypoint.sh"]
