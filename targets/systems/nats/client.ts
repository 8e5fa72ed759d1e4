/** Clients of one NATS server. JetStream is asked by plain requests: its own library would send some of them again. */
import type { Json } from '../../../harness/core/model/types.ts';
import { clientsOf } from '../parts/actions.ts';
import { load } from '../parts/library.ts';

export const library = '@nats-io/transport-node';
const stream = 'numbers';
const timeout = 2000;
const noSuchMessage = 10037;

interface Answer {
  readonly error?: { readonly err_code: number; readonly description: string };
  readonly seq: number;
  readonly message?: { readonly data: string };
  readonly cluster?: { readonly leader?: string; readonly replicas?: readonly { readonly current: boolean }[] };
}

export async function connect(address: string) {
  const options = { servers: address, timeout, reconnect: false, ignoreClusterUpdates: true };
  const connection = await load<typeof import('@nats-io/transport-node')>(library).connect(options);
  const ask = async (subject: string, body: Json): Promise<Answer> => {
    const answer = (await connection.request(subject, JSON.stringify(body), { timeout })).json<Answer>();
    if (answer.error !== undefined && answer.error.err_code !== noSuchMessage)
      throw new Error(answer.error.description);
    return answer;
  };
  const manage = (what: string, body: Json = {}) => ask(`$JS.API.STREAM.${what}.${stream}`, body);
  return {
    manage,
    publish: (value: Json) => ask(stream, value),
    create: () => manage('CREATE', { name: stream, storage: 'file', num_replicas: 3 }),
    isOpen: () => !connection.isClosed(),
    end: () => void connection.close(),
  };
}

export const streamClient = clientsOf(connect)({
  add: ({ publish }, { input }) => publish(input),
  async read({ publish, manage, create }) {
    // A power failure may take the stream itself: an application would make it anew, and find it empty.
    await manage('INFO').catch((error: Error) =>
      error.message === 'stream not found' ? create() : Promise.reject(error),
    );
    // Who acknowledges this has applied all that came before.
    const last = (await publish('mark')).seq;
    const values: Json[] = [];
    for (let seq = 1; seq < last; seq++) {
      const { message } = await manage('MSG.GET', { seq });
      if (message !== undefined) values.push(JSON.parse(atob(message.data)) as Json);
    }
    return values.filter((value) => typeof value === 'number');
  },
});
