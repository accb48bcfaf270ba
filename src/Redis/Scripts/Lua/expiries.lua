-- By how many milliseconds a key expires before a lock does. Before Redis 7.2, the clock runs on during a script, so a
-- stall between the two readings would add to the result. It can only add, so the lesser of two results counts.
local function expires_early_by(lock, key)
  local early = redis.call('PTTL', lock) - redis.call('PTTL', key)
  return early > 0 and math.min(early, redis.call('PTTL', lock) - redis.call('PTTL', key)) or early
end
