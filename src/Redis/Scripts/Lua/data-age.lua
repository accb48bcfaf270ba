-- Returns for how many milliseconds the server has certainly kept its data.
--
-- KEYS: the time since which it has, which the first call records. A loss of all data removes it.
-- ARGV: the client's clock in milliseconds.

local function info(section) return tostring(redis.pcall('INFO', section)) end
local time = redis.pcall('TIME')
local now = time.err and tonumber(ARGV[1]) or time[1] * 1000 + math.floor(time[2] / 1000)
local uptime = tonumber(string.match(info('server'), 'uptime_in_seconds:(%d+)') or '')
if not uptime then return 0 end
-- The uptime counts whole seconds of the clock, so this is the latest possible start.
local started = math.min(now, (math.floor(now / 1000) - uptime + 1) * 1000)
local since = tonumber(redis.call('GET', KEYS[1]) or '')
if not since then
  since = not string.find(info('commandstats'), 'cmdstat_flush') and started or now
  redis.call('SET', KEYS[1], string.format('%.0f', since))
end
-- A snapshot brings the key back after a restart, but not what was written later.
if not string.find(info('persistence'), 'aof_enabled:1') then since = math.max(since, started) end
return math.max(0, now - since)
