/** Runs Consul servers with a user's HCL or JSON file. Every server gets a copy of the one file. */
import { badUsage } from '#harness/configuration/files';
import type { ConfigFiles, Configuration, Deployment } from '#harness/core/model/configuration';
import { milliseconds, seconds } from '#harness/core/model/define';
import { asText } from '../../parts/family.ts';
import { followingPrimary, readAfterWrite } from '../../parts/probes.ts';
import { raftGuarantees, syncOnceStarted } from '../../parts/raft-probes.ts';
import { allOfRole } from '../../parts/scenarios.ts';
import { lastValue, withContainers } from '../../parts/settings.ts';
import { script } from '../../parts/shell.ts';
import { adviceOnElections } from '../advice.ts';
import { registerClient, setClient } from '../client.ts';
import { port, program, startAgent, system } from '../cluster.ts';
import { adaptServer } from './adapt.ts';
import { effectsOf, explain } from './server-says.ts';
import { formatOf, syntax } from './syntax.ts';
import { isMalformed, validate } from './validate.ts';

const builtIn = `server = true
bootstrap_expect = 3
retry_join = ["n1", "n2", "n3"]
performance {
  raft_multiplier = 1
}
`;

export const configuration: Configuration = {
  files: { server: { fileName: 'consul.hcl', syntax, builtIn, isMalformed, validate } },
  versionCommand: `${program} version`,
  signature: /(^|[{,])[ \t]*"?(bootstrap_expect|retry_join|data_dir|datacenter|client_addr)"?[ \t]*[=:]/m,
  clientSettings: { reads: 'consistent' },
  deploy,
};

const defaultMultiplier = 5;

/** Consul does not sync its node ID and keyring. */
const syncIdentity = syncOnceStarted('/data/consul', '[ -e /data/consul/serf/local.snapshot ]');

function deploy(files: ConfigFiles): Deployment {
  const settings = files.settingsOf('server');
  const [first] = settings;
  if (first !== undefined && lastValue(settings, 'server') !== 'true') {
    throw badUsage(
      `\`${first.file}\` lacks \`server = true\`, so it configures a client agent, which stores nothing.`,
      "Give a server's file, or add --set server=true.",
    );
  }
  const expected = Number(lastValue(settings, 'bootstrap_expect'));
  const members = files.nodes ?? (expected || (lastValue(settings, 'bootstrap') === 'true' ? 1 : 3));
  const nodes = allOfRole('server')(members);
  const ids = Object.keys(nodes);
  const electionTimeoutMs = 1000 * (Number(lastValue(settings, 'performance.raft_multiplier')) || defaultMultiplier);
  return {
    nodes,
    topology: members === 1 ? 'one server' : `a cluster of ${members} servers`,
    system: withContainers(system, ids, (node) => {
      const copy = files.copy('server', node);
      // Additions to a file that does not parse would change the server's message.
      if (first !== undefined) adaptServer(copy, node, ids);
      const format = formatOf(settings);
      const command = script(syncIdentity, `${startAgent} -config-format ${format} -config-file ${copy.path}`);
      return { image: 'consul', command, mounts: copy.mounts(), ports: [port], dataFolder: '/data' };
    }),
    startWithin: seconds(30) + milliseconds(4 * electionTimeoutMs),
    clients: { set: followingPrimary(setClient), [readAfterWrite.name]: registerClient },
    workloads: [readAfterWrite],
    explain: (log) => explain(log, settings),
    effects: effectsOf,
    guarantees: raftGuarantees({
      members,
      electionTimeoutMs,
      writeAction: 'write',
      power: { advice: 'Consul syncs its Raft log before it acknowledges a write. No setting turns that off.' },
      reads: {
        advice:
          'The client decides: this one reads with `?consistent`. To test the other modes, add --set reads=default or --set reads=stale.',
      },
      election: {
        advice: asText(adviceOnElections(electionTimeoutMs / 1000)),
        settings: ['performance.raft_multiplier'],
      },
      duplicates: {
        notTested:
          "a server may retry a request that it forwards, but repeating one of the test's writes has no effect",
      },
    }),
  };
}
