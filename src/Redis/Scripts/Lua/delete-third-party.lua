-- Deletes a lock's key if it is a string that LockActors did not write. It never deletes a lease or a reservation.
-- KEYS: the lock and its fence. Returns true if it deleted the key, and otherwise 0.

local value, counter = redis.pcall('GET', KEYS[1]), redis.pcall('GET', KEYS[2])
if type(value) ~= 'string' then return 0 end
local is_described = type(counter) == 'string' and string.match(counter, RECORD_LEASE .. RECORD_SEPARATOR) == value
local is_shared = string.find(value, '^readers:') or string.find(value, '^permits%d+:')
  or (#value == 32 and string.find(value, '^%x+SHARED_SUFFIX$'))
if is_described or is_shared or string.find(value, '^turn:') then return 0 end
redis.call('DEL', KEYS[1])
return true
