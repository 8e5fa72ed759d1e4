/** Ready-made routes for the usual dependencies. */
import type { StubRoute } from './stubs.ts';

export const stubKinds = {
  store: () => ({
    'GET /*'({ path }, { effects }) {
      const last = effects().findLast((request) => request.path === path && request.method !== 'GET');
      if (last?.method !== 'PUT') return new Response(null, { status: 404 });
      return new Response(last.text, { headers: { 'content-type': last.headers['content-type'] ?? 'text/plain' } });
    },
    'PUT /*': () => ({}),
    'DELETE /*': () => ({}),
  }),
  sink: () => ({ '* /*': ({ id }) => ({ id }) }),
  backend: (host) => ({ '* /*': () => ({ host }) }),
} satisfies Record<string, (host: string) => Record<string, StubRoute>>;
