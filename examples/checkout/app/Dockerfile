FROM node:lts-slim
WORKDIR /app
COPY server.mjs .
CMD ["node", "server.mjs"]
