// Charges each order at `ledger`. With BUG=retry it repeats a call that failed, with BUG=twice every call. BUG=full refuses all orders.
import { createServer } from 'node:http';

const { BUG } = process.env;

createServer(async ({ method, url }, response) => {
  const forward = async (path = url) => (await fetch(`http://ledger:8081${path}`, { method })).text();
  try {
    if (method !== 'POST') return response.end(await forward());
    if (BUG === 'full') return response.writeHead(409).end('null');
    if (BUG === 'twice') await forward();
    const charged = await (BUG === 'retry' ? forward().catch(() => forward()) : forward());
    await forward('/audit');
    response.end(charged);
  } catch {
    response.writeHead(500).end('null');
  }
}).listen(8080);
