FROM node:26-slim
WORKDIR /app
COPY package.json package-lock.json ./
RUN npm ci --omit=dev
COPY main.ts ./
USER 1000
# Not `npm start`: the program itself must get SIGTERM.
CMD ["node", "main.ts"]
