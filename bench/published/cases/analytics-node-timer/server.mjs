import Analytics from 'analytics-node';
import { dependency, serve } from './serve.mjs';

// 3.0 has renamed `flushAfter` to `flushInterval`.
const analytics = new Analytics('test', { host: dependency, flushAt: 5, flushAfter: 500, flushInterval: 500 });
serve(({ path: [, key] }) => {
  analytics.track({ userId: 'user', event: key });
  return [200];
});
