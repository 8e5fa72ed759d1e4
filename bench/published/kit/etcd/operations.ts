/** Members with the requests of `examples/etcd`, which include watches. */
import { type ConsensusOptions, consensus, type Service, type Target } from 'pitchpole';
import { client } from '#bench/published/etcd-api';
import { go } from '../containers.ts';
import { threeMembers, withSnapshots } from '../etcd.ts';

/** Starts etcd 3.5.15 or 3.6 with thresholds so low that a follower soon needs a snapshot. */
export const withShortLog = withSnapshots((...flags) => go(...flags, '--experimental-snapshot-catchup-entries', '5'));

export const withHooks = (
  hooks: NonNullable<ConsensusOptions['hooks']>,
  program = go,
  more?: Partial<Service>,
): Target => threeMembers(consensus({ electionTimeout: '2s', survives: 'power-loss', client, hooks }), program, more);
