// nginx with a master and two workers, which share the state of three backends.
import { defineService, proxy } from 'pitchpole';
import { only, started } from '../kit.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 1,
    container: started(import.meta.url, 8080),
    stubs: { web: { as: 'backend', replicas: 3, port: 9001 } },
    implements: proxy({ backends: 'web', recovery: '5s', client: { call: ({ key, get }) => get(`/items/${key}`) } }),
  }),
);
