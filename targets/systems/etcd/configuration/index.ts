/** Runs an etcd cluster with a user's `etcd.conf.yml`. Every member gets a copy of the one file. */
import type { ConfigFiles, Configuration, Deployment } from '#harness/core/model/configuration';
import { milliseconds, seconds } from '#harness/core/model/define';
import { adviceOnTimeout, asText } from '../../parts/family.ts';
import { followingPrimary, readAfterWrite } from '../../parts/probes.ts';
import { raftGuarantees, syncOnceStarted } from '../../parts/raft-probes.ts';
import { allOfRole } from '../../parts/scenarios.ts';
import { lastValue, withContainers } from '../../parts/settings.ts';
import { script } from '../../parts/shell.ts';
import { adviceOnSync } from '../advice.ts';
import { setClient } from '../client.ts';
import { clientPort, peerPort, system, timing } from '../cluster.ts';
import { adaptMember, memberNames } from './adapt.ts';
import { effectsOf, explain, keysVariable, logKnownKeys } from './server-says.ts';
import { syntax } from './syntax.ts';
import { isMalformed, validate } from './validate.ts';

const builtIn = `name: n1
initial-cluster: ${['n1', 'n2', 'n3'].map((node) => `${node}=http://${node}:${peerPort}`).join()}
`;

export const configuration: Configuration = {
  files: { member: { fileName: 'etcd.conf.yml', syntax, builtIn, isMalformed, validate } },
  versionCommand: 'etcd --version',
  signature: /^[ \t]*"?(data-dir|initial-cluster|listen-(client|peer)-urls|election-timeout|snapshot-count)"?:/m,
  clientSettings: { serializableReads: false },
  deploy,
};

/** With `unsafe-no-fsync`, etcd does not even sync the list of members. It is complete once one has published its URLs. */
const syncMembers = syncOnceStarted(
  '/data/etcd',
  'head -c 65536 /data/etcd/member/wal/*.wal /data/wal/*.wal 2>&- | grep -qa clientURLs',
);

function deploy(files: ConfigFiles): Deployment {
  const settings = files.settingsOf('member');
  const discovers = settings.some(({ name, value }) => /^discovery(-srv|-token)?$/.test(name) && value !== '');
  const members = files.nodes ?? (memberNames(settings).length || (discovers ? 3 : 1));
  const nodes = allOfRole('member')(members);
  const ids = Object.keys(nodes);
  const electionTimeoutMs = Number(lastValue(settings, 'election-timeout')) || timing.electionTimeoutMs;
  return {
    nodes,
    topology: members === 1 ? 'one member' : `a cluster of ${members} members`,
    system: withContainers(system, ids, (node) => {
      const copy = files.copy('member', node);
      // Additions to a file that does not parse would change the server's message.
      if (settings.length > 0) adaptMember(copy, node, ids);
      return {
        image: 'etcd',
        command: script(logKnownKeys, syncMembers, `exec etcd --config-file ${copy.path}`),
        environment: { KEYS: keysVariable(settings.map(({ name }) => name)) },
        mounts: copy.mounts(),
        ports: [clientPort],
        dataFolder: '/data',
      };
    }),
    startWithin: seconds(30) + milliseconds(4 * electionTimeoutMs),
    clients: {
      // A stale final read would be mistaken for a lost write.
      set: followingPrimary((cluster) => setClient(cluster, {})),
      [readAfterWrite.name]: setClient,
    },
    workloads: [readAfterWrite],
    explain,
    effects: async (question) => effectsOf(question),
    guarantees: raftGuarantees({
      members,
      electionTimeoutMs,
      power: {
        advice: asText(adviceOnSync(lastValue(settings, 'unsafe-no-fsync'))),
        settings: ['unsafe-no-fsync'],
      },
      reads: {
        advice:
          'The client decides: reads are linearizable unless it asks for `serializable`. To test such clients, add --set serializableReads=true.',
      },
      election: {
        advice: asText([adviceOnTimeout('election-timeout', String(electionTimeoutMs))]),
        settings: ['election-timeout', 'heartbeat-interval'],
      },
      duplicates: { notApplicable: 'etcd never repeats a request by itself' },
    }),
  };
}
