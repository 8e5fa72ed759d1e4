// A node that measures the network: for each peer, how many messages arrive, how late, and in what order.
// It is plain JavaScript because tests run it directly.
import { existsSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

const began = existsSync('was-here') ? 'again' : 'fresh';
writeFileSync('was-here', '');
let self = '';
let seq = 0;
const received = {};
const asked = new Map();

const send = (dest, body) => process.stdout.write(`${JSON.stringify({ src: self, dest, body })}\n`);

function count(from, { seq: number, check, at }) {
  received[from] ??= { count: 0, twice: 0, late: 0, altered: 0, last: 0, seen: {} };
  const stats = received[from];
  if (number !== check || typeof at !== 'number') {
    stats.altered++;
    return;
  }
  if (stats.seen[number]) {
    stats.twice++;
    return;
  }
  stats.seen[number] = true;
  stats.count++;
  stats.delayMs = Math.max(stats.delayMs ?? 0, Date.now() - at);
  if (number < stats.last) stats.late++;
  stats.last = Math.max(stats.last, number);
}

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line);
  if (body.type === 'init') {
    self = body.node_id;
    setInterval(() => {
      seq++;
      for (const node of body.node_ids)
        if (node !== self) send(node, { type: 'tick', seq, check: seq, at: Date.now() });
    }, 5);
    send(src, { type: 'init_ok', in_reply_to: body.msg_id });
  } else if (body.type === 'sample') {
    const shown = Object.fromEntries(Object.entries(received).map(([from, { seen: _, ...stats }]) => [from, stats]));
    send(src, { type: 'sample_ok', received: shown, began, in_reply_to: body.msg_id });
    // Reset the counters for the next sample, but remember the sequence numbers seen.
    for (const stats of Object.values(received))
      Object.assign(stats, { count: 0, twice: 0, late: 0, altered: 0, delayMs: 0 });
  } else if (body.type === 'forward') {
    // Forward to a service under the client's message ID, so that the response can be relayed unchanged.
    asked.set(body.msg_id, src);
    send('lin-kv', { ...body.request, msg_id: body.msg_id });
  } else if (asked.has(body.in_reply_to)) send(asked.get(body.in_reply_to), body);
  else if (typeof body.seq === 'number') count(src, body);
});
