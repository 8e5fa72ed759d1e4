// The requests of `examples/etcd`. The gateway of 3.2 has another prefix, and writes nothing between the answers of a watch.
import { type ContractCall, consensus, type Json } from 'pitchpole';
import { client } from '#bench/published/etcd-api';
import { conda, only } from '../../kit/containers.ts';
import { threeMembers, withSnapshots } from '../../kit/etcd.ts';

type Answer = { result?: { canceled?: true; events?: { kv: { key: string; value: string; mod_revision: string } }[] } };

const prefixed = <Input>(call: ContractCall<Input>): ContractCall<Input> => ({
  ...call,
  post: (path, body) => call.post(path.replace('/v3/', '/v3alpha/'), body),
});

export default only(
  threeMembers(
    consensus({
      electionTimeout: '2s',
      survives: 'power-loss',
      client: {
        read: (call) => client.read(prefixed(call)),
        write: (call) => client.write(prefixed(call)),
        async watch({ input, node, address, signal, emit }) {
          const request = { key: btoa('\0'), range_end: btoa('\0'), start_revision: input ?? 0 };
          const body = JSON.stringify({ create_request: request });
          const response = await fetch(`http://${address(node)}/v3alpha/watch`, { method: 'POST', body, signal });
          let text = '';
          for await (const chunk of response.body ?? []) {
            text += Buffer.from(chunk);
            if (text.split('{').length !== text.split('}').length) continue;
            for (const answer of text.split(/(?=\{"(?:result|error)")/)) {
              const { result } = JSON.parse(answer) as Answer;
              if (result === undefined || result.canceled) throw new Error(answer);
              const changes = (result.events ?? []).map(({ kv }) => kv);
              emit(
                changes.map((kv) => ({ key: atob(kv.key), value: Number(atob(kv.value)), version: kv.mod_revision })),
              );
            }
            text = '';
          }
        },
      },
    }),
    withSnapshots((...flags) => conda('etcd', ...flags)),
    {
      inspect: async (at) =>
        (
          await fetch(`http://${at}/v3alpha/maintenance/status`, { method: 'POST', body: '{}' })
        ).json() as Promise<Json>,
    },
  ),
);
