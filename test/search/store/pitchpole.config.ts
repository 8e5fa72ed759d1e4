import { defineConfig, defineService, keyValue } from 'pitchpole';

const release = (name: string) => ({
  mounts: [{ from: new URL(name, import.meta.url), to: '/app' }],
  environment: { RELEASE: name },
});

const store = defineService({
  name: 'store',
  container: () => ({
    image: 'node:lts-slim',
    command: ['/app/store'],
    ports: [8080],
    dataFolder: '/data',
    ...release('old'),
  }),
  upgrade: release('new'),
  toleratesRollback: true,
  implements: keyValue({
    survives: 'kill',
    client: {
      write: ({ key, input, put }) => put(`/kv/${key}`, input),
      delete: (call) => call.delete(`/kv/${call.key}`),
      async read({ key, get }) {
        const text = await get(`/kv/${key}`);
        return text === null ? null : Number(text);
      },
      async watch({ input, node, address, signal, emit }) {
        const { body } = await fetch(`http://${address(node)}/watch/${input ?? 0}`, { signal });
        let unfinished = '';
        for await (const chunk of body ?? []) {
          const lines = `${unfinished}${Buffer.from(chunk)}`.split('\n');
          unfinished = lines.pop() ?? '';
          emit(
            lines
              .map((line) => JSON.parse(line))
              .map((event) => ({ ...event, value: event.value && Number(event.value) })),
          );
        }
      },
    },
    hooks: { maintain: { sync: ({ post }) => post('/sync') } },
  }),
});

export default defineConfig({ targets: [store], builtIn: false, world: 'docker' });
