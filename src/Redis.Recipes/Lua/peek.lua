-- Reads the first entry of a queue and records the caller's fencing token, unless a higher token has been seen.
-- KEYS: the list and its state. ARGV: the token. Returns {1, entry}, {0, ''} for an empty queue, or {-1, ''} for a
-- stale token.

local seen = tonumber(redis.call('HGET', KEYS[2], 'token') or '-1')
if seen > tonumber(ARGV[1]) then return {-1, ''} end
redis.call('HSET', KEYS[2], 'token', ARGV[1])
local first = redis.call('LINDEX', KEYS[1], 0)
if not first then return {0, ''} end
return {1, first}
