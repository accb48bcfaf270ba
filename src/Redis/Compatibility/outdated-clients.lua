-- Whether a release before 0.8 uses this master (see OutdatedClients.cs). It precedes catch-up.lua.
-- note: the key that says so. max_ttl_record: the key that such a release writes without an expiry.
local function has_outdated_client(note, max_ttl_record)
  return redis.call('GET', note) or redis.call('PTTL', max_ttl_record) == -1
end
