ARG BASE
FROM ${BASE}
COPY entrypoint.sh /
RUN mkdir -p /consul/data /consul/config
ENV PATH=/opt/consul/conda/bin:$PATH
VOLUME /consul/data
EXPOSE 8300 8301 8302 8500 8600
ENTRYPOINT ["bash", "/entrypoint.sh"]
CMD ["agent", "-dev", "-client", "0.0.0.0"]
