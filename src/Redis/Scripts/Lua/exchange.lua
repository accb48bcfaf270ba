-- Writes ARGV[1] to KEYS[1], with ARGV[2] as its TTL. Returns the previous value or an empty string, and its PTTL.

local before = {redis.call('GET', KEYS[1]) or '', redis.call('PTTL', KEYS[1])}
redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
return before
