FROM node:lts-slim
WORKDIR /app
COPY raft.mjs .
CMD ["node", "raft.mjs"]
