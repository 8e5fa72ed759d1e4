// A replica set of MongoDB, with majority writes, linearizable reads and change streams.
import { consensus, defineService } from 'pitchpole';
import { members } from '../../kit/mongodb.ts';
import { only, started } from '../kit.ts';
import { client, command, hooks, versionOf } from './calls.ts';

export default only(
  defineService({
    ...members,
    container: started(import.meta.url, 27_017),
    async inspect(address) {
      const { isWritablePrimary, electionId, lastWrite } = await command(address, { hello: 1 });
      const term = Number.parseInt(String(electionId ?? 0).slice(-8), 16);
      return { isWritablePrimary, term, applied: lastWrite === undefined ? 0 : versionOf(lastWrite.opTime.ts) };
    },
    leads: ({ isWritablePrimary, term }) => isWritablePrimary === true && { term: Number(term) },
    progress: ({ applied }) => Number(applied),
    implements: consensus({ electionTimeout: '3s', survives: 'power-loss', client, hooks }),
  }),
);
