const diagnostics = require('node:diagnostics_channel');
const { run } = require('./cases.cjs');

run({
  publish() {
    const seen = [diagnostics.hasSubscribers('orders')];
    // This subscription is never removed, and must be gone in the next run.
    diagnostics.subscribe('orders', (message, name) => seen.push(message, name));
    diagnostics.channel('orders').publish(1);
    return seen;
  },
  unsubscribe() {
    diagnostics.subscribe('other', String);
    return [diagnostics.unsubscribe('other', String), diagnostics.channel('other').hasSubscribers];
  },
  tracing() {
    const seen = [];
    diagnostics.subscribe('tracing:query:end', ({ result }) => seen.push(result));
    diagnostics.tracingChannel('query').traceSync(() => 7, {});
    return seen;
  },
});
