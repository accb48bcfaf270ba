-- While a Redis Cluster moves a slot, it runs a script on the node that has all declared keys. A key that the script
-- does not declare may be on the other node. The old node refuses such a key, but the new one shows it as missing. If
-- the script created it there, MIGRATE would fail with BUSYKEY, or overwrite it.

-- Whether a command failed because its slot is moving. An error may quote a key, and undeclared ones begin with a
-- brace, so the text from there on is ignored.
local function is_slot_moving(reply)
  local text = type(reply) == 'table' and reply.err and string.match(reply.err, '^[^{]*')
  return text and (string.find(text, 'non local key') or string.find(text, 'rehashing of the slot'))
end

-- Whether a missing key may be on another node. Both nodes refuse a command with several keys if one is missing.
local function may_be_elsewhere(lock, key) return is_slot_moving(redis.pcall('MGET', lock, key)) end

