ARG BASE
FROM ${BASE}
COPY npm /usr/local/lib/node_modules/npm
COPY cache/_cacache /root/.npm/_cacache
COPY npmrc /root/.npmrc
RUN ln -s ../lib/node_modules/npm/bin/npm-cli.js /usr/local/bin/npm
