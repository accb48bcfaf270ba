-- Reads a lock for operators, and changes nothing. KEYS: the lock, its fence and its wait queue.
-- Returns {{value, remaining time, fence record}, wait queue, server time in milliseconds}. A key of another type has
-- the value '?', and a long value of a third-party client is truncated.

local function text_of(key)
  local value = redis.pcall('GET', key)
  return type(value) == 'string' and value or ''
end

local value = redis.pcall('GET', KEYS[1])
if type(value) == 'table' or value == '' then
  value = '?'
elseif value and not string.find(value, '^readers:') and not string.find(value, '^permits%d+:') then
  value = string.sub(value, 1, 128)
end
local time = redis.pcall('TIME')
local now = time.err and 0 or time[1] * 1000 + math.floor(time[2] / 1000)
return {{value or '', redis.call('PTTL', KEYS[1]), text_of(KEYS[2])}, text_of(KEYS[3]), now}
