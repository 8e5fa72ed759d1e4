import { composeFile, defineConfig, defineService, retry } from 'pitchpole';

const checkout = defineService({
  name: 'checkout',
  ...composeFile(new URL('./compose.yaml', import.meta.url)),
  stubs: { 'pay.example': { 'POST /charges': ({ id }) => ({ id, paid: true }) } },
  implements: retry({
    dependency: 'pay.example',
    attempts: 3,
    client: { call: ({ key, post }) => post('/checkout', { order: key }) },
  }),
});

export default defineConfig({ targets: [checkout], builtIn: false, world: 'docker' });
