local node, snapshots = ...
local is_primary = node == 'n1'
box.cfg({
  listen = 3301,
  work_dir = '/data',
  wal_mode = 'fsync',
  memtx_memory = 64 * 2 ^ 20,
  feedback_enabled = false,
  checkpoint_count = tonumber(snapshots),
  read_only = not is_primary,
  replication = is_primary and {} or { 'n1:3301' },
  replication_connect_quorum = 0,
})
if is_primary then
  box.once('schema', function()
    box.schema.space.create('kv'):create_index('key', { parts = { 1, 'string' } })
    box.schema.user.grant('guest', 'super')
  end)
end
