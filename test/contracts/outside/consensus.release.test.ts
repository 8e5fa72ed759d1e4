import { provideOfficialImages } from '../../examples/images.ts';
import { outside, sh } from './outside.ts';

const planted = (FLAGS: string, fails: string, HOOKS = '') => ({ variables: { FLAGS, HOOKS }, fails: `kv/${fails}` });

outside(
  'raftkv',
  async (folder) => {
    await provideOfficialImages('shop');
    sh(folder, 'CGO_ENABLED=0 GOOS=linux go build -buildvcs=false -o kv .');
  },
  {
    sound: { variables: { HOOKS: '1' } },
    'unverified reads': planted('-verified-reads=false', 'split-brain'),
    'forgotten votes': planted('-verified-reads -forget-votes', 'split-brain'),
    'no pre-vote': planted('-verified-reads -no-pre-vote', 'election-storm'),
    'no sync': planted('-verified-reads -no-sync', 'unsynced-log'),
    'empty snapshots': planted('-verified-reads -empty-snapshots', 'log-compaction', '1'),
    // A bug of the library: https://github.com/hashicorp/raft/issues/697
    'no trailing logs': planted('-verified-reads -no-trailing-logs', 'log-compaction', '1'),
  },
);

outside('etcd', () => {}, { unchanged: { known: ['stale-read'] } });

outside(
  'pysyncobj',
  async (folder) => {
    await provideOfficialImages('payouts');
    sh(folder, 'for v in 0.3.14 0.3.17; do python3 -m pip install --target $v pysyncobj==$v; cp kv.py $v; done');
  },
  {
    '0.3.17': { known: ['unavailable', 'no-recovery'] },
    '0.3.17, promised to survive a power loss': { variables: { POWER: '1' }, fails: 'kv/unsynced-log' },
    '0.3.14': { variables: { VERSION: '0.3.14' }, fails: 'kv/split-brain' },
  },
);
