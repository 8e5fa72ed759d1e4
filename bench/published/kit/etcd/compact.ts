import type { ContractCall } from 'pitchpole';

/** Discards the history before the current revision, as etcd's guide to maintenance does. */
export async function compact({ post }: ContractCall): Promise<void> {
  const { header } = await post<{ header: { revision: string } }>('/v3/maintenance/status', {});
  await post('/v3/kv/compaction', { revision: header.revision, physical: true });
}
