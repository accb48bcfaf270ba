-- Writes ARGV[1] to KEYS[1]. Returns the previous value, or an empty string.

local before = redis.call('GET', KEYS[1])
redis.call('SET', KEYS[1], ARGV[1])
return before or ''
