FROM node:lts-slim
WORKDIR /app
COPY package.json package-lock.json ./
RUN npm ci --omit=dev
COPY *.js ./
CMD ["node", "api.js"]
