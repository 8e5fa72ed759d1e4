// Worker threads, message channels, and what a main thread sees of the modules that start other processes.
const { once } = require('node:events');
const threads = require('node:worker_threads');
const { run } = require('./cases.cjs');

const start = (code, options) =>
  new threads.Worker(`const { parentPort, workerData, isMainThread } = require('node:worker_threads'); ${code}`, {
    eval: true,
    ...options,
  });

const eventsOf = (worker) =>
  new Promise((resolve) => {
    const events = [];
    for (const name of ['online', 'message', 'error'])
      worker.on(name, (value) => events.push([name, value?.message ?? value]));
    worker.on('exit', (code) => resolve([...events, code]));
  });

run({
  'a thread has its own globals'() {
    globalThis.mine = 1;
    const code =
      'parentPort.postMessage([isMainThread, workerData, typeof mine, process.env.A, process.argv.slice(2)])';
    return eventsOf(start(code, { workerData: { n: 1 }, env: { A: 'a' }, argv: [2] }));
  },
  'a thread throws': () => eventsOf(start("throw new Error('no')")),
  'a thread handles its error': () =>
    eventsOf(start("process.on('uncaughtException', () => {}); throw new Error('no')")),
  'a thread exits': () => eventsOf(start('process.exit(3)')),
  async 'a thread is terminated'() {
    const worker = start("parentPort.on('message', (n) => parentPort.postMessage(n + 1))");
    worker.postMessage(1);
    return [await once(worker, 'message'), await worker.terminate()];
  },
  async 'a port is transferred'() {
    const { port1, port2 } = new MessageChannel();
    const worker = start(
      "parentPort.once('message', ({ port }) => port.once('message', (n) => port.postMessage(2 * n)))",
    );
    worker.postMessage({ port: port2 }, [port2]);
    port1.postMessage(21);
    const [answer] = await once(port1, 'message');
    await worker.terminate();
    return answer;
  },
  async 'threads share memory'() {
    const cells = new Int32Array(new SharedArrayBuffer(8));
    const other = Atomics.waitAsync(cells, 0, 0, 10_000).value;
    const worker = start("parentPort.on('message', () => { workerData[1] = 7; Atomics.notify(workerData, 1) })", {
      workerData: cells,
    });
    const { value } = Atomics.waitAsync(cells, 1, 0);
    worker.postMessage('go');
    return [await value, cells[1], Atomics.notify(cells, 0), await other, await worker.terminate()];
  },
  'main thread': () => [threads.isMainThread, threads.parentPort, threads.threadId, threads.workerData],
  cluster: () => [require('node:cluster').isPrimary, require('node:cluster').isWorker],
  inspector: () => [require('node:inspector').url(), require('node:inspector/promises').url()],
  tty: () => [require('node:tty').isatty(1), process.stdout.isTTY],
  async MessageChannel() {
    const { port1, port2 } = new MessageChannel();
    const sent = { list: [1] };
    port1.postMessage(sent);
    sent.list.push(2);
    const received = [];
    port2.on('message', (message) => {
      received.push(message);
      port1.close();
    });
    await once(port2, 'close');
    return received;
  },
  receiveMessageOnPort() {
    const { port1, port2 } = new threads.MessageChannel();
    port1.postMessage('now');
    return [threads.receiveMessageOnPort(port2), threads.receiveMessageOnPort(port2)];
  },
  BroadcastChannel: () =>
    new Promise((resolve) => {
      const [sender, receiver] = [new BroadcastChannel('news'), new BroadcastChannel('news')];
      receiver.onmessage = ({ data }) => {
        sender.close();
        receiver.close();
        resolve(data);
      };
      sender.postMessage('hello');
    }),
});
