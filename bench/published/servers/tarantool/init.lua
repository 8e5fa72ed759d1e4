box.cfg({
  listen = 3301,
  work_dir = '/data',
  wal_mode = 'fsync',
  memtx_memory = 64 * 2 ^ 20,
  feedback_enabled = false,
  read_only = os.getenv('NODE') ~= 'n1',
  replication = { 'n1:3301', 'n2:3301', 'n3:3301' },
  replication_synchro_quorum = 2,
  replication_connect_quorum = 2,
})
if not box.cfg.read_only then
  box.once('schema', function()
    box.schema.user.grant('guest', 'super')
    box.schema.space.create('test', { is_sync = true }):create_index('key', { parts = { 1, 'string' } })
  end)
end
