-- Writes a value unless one with a higher order is stored. An equal order writes again only if ARGV[4] is 1.
-- KEYS: a hash. ARGV: the order, the value, the TTL or 0. Returns {1 if it wrote, the stored order}.

local seen = tonumber(redis.call('HGET', KEYS[1], 'order') or '-1')
local order = tonumber(ARGV[1])
if seen > order or (seen == order and ARGV[4] ~= '1') then return {0, seen} end
redis.call('HSET', KEYS[1], 'order', ARGV[1], 'value', ARGV[2])
if ARGV[3] == '0' then redis.call('PERSIST', KEYS[1]) else redis.call('PEXPIRE', KEYS[1], ARGV[3]) end
return {1, order}
