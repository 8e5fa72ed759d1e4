ARG BASE
FROM ${BASE}
COPY entrypoint.sh /
RUN install -d -o nobody /data
ENV PATH=/usr/lib/postgresql/15/bin:$PATH PYTHONPATH=/opt/patroni/wheels HOME=/tmp
USER nobody
VOLUME /data
CMD ["bash", "/entrypoint.sh"]
