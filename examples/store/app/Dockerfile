FROM node:lts-slim
WORKDIR /app
COPY store.mjs .
CMD ["node", "store.mjs"]
