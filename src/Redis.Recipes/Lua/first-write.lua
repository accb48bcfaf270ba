-- Writes a value only if the key has none.
-- KEYS: a string. ARGV: the value, the TTL or 0. Returns {1 if it was first, the stored value}.

local first
if ARGV[2] == '0' then
  first = redis.call('SET', KEYS[1], ARGV[1], 'NX')
else
  first = redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2])
end
if first then return {1, ARGV[1]} end
return {0, redis.call('GET', KEYS[1])}
