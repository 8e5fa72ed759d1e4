import { defineConfig, defineService, httpClient } from 'pitchpole';

const registers = (name: string, fault: 'kill' | 'power', command: string) =>
  defineService({
    name,
    nodes: 1,
    container: () => ({
      image: process.env.IMAGE ?? '',
      command: ['bash', '-c', command],
      mounts: [{ from: new URL('.', import.meta.url), to: '/app' }],
      ports: [8080],
      dataFolder: '/data',
    }),
    clients: {
      register: httpClient({
        write: ({ key, input, put }) => put(`/${key}`, input),
        read: async ({ key, get }) => JSON.parse(String(await get(`/${key}`))),
      }),
    },
    faults: [fault],
    survives: fault === 'kill' ? 'kill' : 'power-loss',
    scenario: { duration: '3s', rate: 30 },
  });

export default defineConfig({
  targets: [
    registers('go', 'power', 'exec /app/registers'),
    registers('java', 'power', 'exec /app/jre/bin/java -Xmx64m -XX:TieredStopAtLevel=1 -cp /app Registers'),
    registers('nginx', 'kill', 'mkdir -p /var/lib/nginx && exec nginx -e stderr -c /app/nginx.conf'),
  ],
  builtIn: false,
  world: 'sim',
});
