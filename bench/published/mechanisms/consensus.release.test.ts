import { join } from 'node:path';
import { replaceIn } from '#test/docs/guides/project';
import { buildGo, copyShared, outside, sh } from './outside.ts';

const planted = (BUG: string, fails: string, HOOKS = '') => ({ variables: { BUG, HOOKS }, fails: `kv/${fails}` });

outside(
  'raftkv',
  (folder) => {
    copyShared(folder, 'kit/raft/server.go');
    // These tests use the library's default timeouts.
    replaceIn(join(folder, 'server.go'), /config\.HeartbeatTimeout.*/, '');
    buildGo(folder, {
      'unverified-reads': ['node.Barrier(time.Second).Error() != nil', 'node.State() != raft.Leader'],
      'forgotten-votes': ['disk, disk,', 'disk, raft.NewInmemStore(),'],
      'no-pre-vote': ['config.LogLevel =', 'config.PreVoteDisabled = true; config.LogLevel ='],
      'no-sync': ['boltdb.Options{', 'boltdb.Options{NoSync: true, '],
      'empty-snapshots': ['json.Marshal(s.values)', 'json.Marshal(struct{}{})'],
      'no-trailing-logs': ['= *kept', '= 0'],
    });
  },
  {
    sound: { variables: { HOOKS: '1' } },
    'unverified reads': planted('unverified-reads', 'split-brain'),
    'forgotten votes': planted('forgotten-votes', 'split-brain'),
    'no pre-vote': planted('no-pre-vote', 'election-storm'),
    'no sync': planted('no-sync', 'unsynced-log'),
    'empty snapshots': planted('empty-snapshots', 'log-compaction', '1'),
    // A bug of the library: https://github.com/hashicorp/raft/issues/697
    'no trailing logs': planted('no-trailing-logs', 'log-compaction', '1'),
  },
);

outside(
  'examples/etcd',
  (folder) => {
    sh(folder, 'sh build.sh 3.5.36');
  },
  { unchanged: {} },
);

outside(
  'pysyncobj',
  (folder) => {
    copyShared(folder, 'kit/pysyncobj/kv.py');
    sh(folder, 'for v in 0.3.14 0.3.17; do python3 -m pip install --target $v pysyncobj==$v; cp kv.py $v; done');
  },
  {
    '0.3.17': { known: ['unavailable', 'no-recovery'] },
    '0.3.17, promised to survive a power loss': { variables: { POWER: '1' }, fails: 'kv/unsynced-log' },
    '0.3.14': { variables: { VERSION: '0.3.14' }, fails: 'kv/split-brain' },
  },
);
