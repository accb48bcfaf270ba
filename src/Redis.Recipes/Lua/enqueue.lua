-- Appends a numbered entry to a bounded queue.
-- KEYS: the list and its state. ARGV: the value, the maximum length. Returns the entry's number, or 0 if the queue is
-- full.

if redis.call('LLEN', KEYS[1]) >= tonumber(ARGV[2]) then return 0 end
local number = redis.call('HINCRBY', KEYS[2], 'last', 1)
redis.call('RPUSH', KEYS[1], number .. '|' .. ARGV[1])
return number
