ARG BASE
FROM ${BASE}
WORKDIR /data
VOLUME /data
EXPOSE 6379
# The official image is compiled with protected mode off.
ENTRYPOINT ["sh", "-c", "exec \"$@\" --protected-mode no", "sh"]
CMD ["redis-server"]
