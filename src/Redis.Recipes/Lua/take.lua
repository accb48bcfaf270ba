-- Removes an entry if it is still the first, and no higher fencing token has been seen.
-- KEYS: the list and its state. ARGV: the token, the entry. Returns 1 if it removed the entry, and otherwise 0.

local seen = tonumber(redis.call('HGET', KEYS[2], 'token') or '-1')
if seen > tonumber(ARGV[1]) or redis.call('LINDEX', KEYS[1], 0) ~= ARGV[2] then return 0 end
redis.call('LPOP', KEYS[1])
return 1
