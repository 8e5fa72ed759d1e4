const switches = ['none', 'idempotency', 'local-lock', 'oversell', 'cache', 'outbox', 'crash-only'];

/** The deliberate bug to enable. The README describes each one. */
export const bug = process.env.BUG || 'none';

if (!switches.includes(bug)) throw new Error(`Unknown BUG "${bug}". Use one of ${switches.join(', ')}.`);
