-- Reads the server's marker, and writes a new one if the server is not the one that the marker names. Guarantees: the
-- marker changes after every restart, loss of data or promotion that the server or the client can detect.
--
-- KEYS: the marker, the last promotion that was seen, and the last marker that was written for a known change.
-- ARGV: the marker that the client read last, or empty; a random id; the client's clock in milliseconds; the key that
-- extends the grace period; the milliseconds of one extension; the total length to which this client extends the
-- period, or 0; the milliseconds for which it must last even if this client stops, or 0; and 1 if this call may write
-- the marker.
-- That key is not in KEYS, so that restarts are detected even if an ACL forbids it.
-- Returns the marker, the milliseconds since the grace period began, the uptime in milliseconds or -1, 1 if a failover
-- can be detected, 1 if the server has or recently had a replica, and the milliseconds left of the extension.
-- Returns {} if the server needs a marker that this call may not write. A replica returns {error}.
--
-- The marker is 'ID SINCE': the server's run id, or the random id if it reports none, and the start of the grace
-- period. A server without a marker may be a new installation, so the period counts from the server's start. The first
-- client that knew an earlier server restarts it, because holders may have been unable to reach this one until now.

local info, time = tostring(redis.pcall('INFO', 'server')), redis.pcall('TIME')
local roles = tostring(redis.pcall('INFO', 'replication'))
if string.find(roles, 'role:slave') then return {'READONLY'} end
local now = time.err and tonumber(ARGV[3]) or time[1] * 1000 + math.floor(time[2] / 1000)
local seconds = tonumber(string.match(info, 'uptime_in_seconds:(%d+)') or '')
local run = string.match(info, 'run_id:(%w+)')
local marker = redis.call('GET', KEYS[1])
local known, since = string.match(marker or '', '^(%w+) (%d+)$')
local id = run or known or ARGV[2]
-- Each promotion changes this id, even that of a server which was the master before.
local followed = string.match(roles, 'master_replid2:0*([1-9a-f]%x*)')
local took_over = followed and followed ~= redis.call('GET', KEYS[2])
local knew_another = ARGV[1] ~= '' and ARGV[1] ~= marker
if known ~= id or took_over or (knew_another and redis.call('GET', KEYS[3]) ~= marker) then
  if ARGV[8] ~= '1' then return {} end
  local has_changed = marker or took_over or knew_another
  since = string.format('%.0f', has_changed and now or seconds and math.max(0, now - seconds * 1000) or 0)
  marker = id .. ' ' .. since
  redis.call('SET', KEYS[1], marker)
  if took_over then redis.call('SET', KEYS[2], followed) end
  if has_changed then redis.call('SET', KEYS[3], marker) end
end
-- The clocks of two clients are not compared.
local elapsed = time.err and knew_another and 0 or now - since
-- The backlog stays while a replica is cut off, which is when it misses leases.
local has_replica = string.find(roles, 'repl_backlog_active:1') or string.find(roles, 'connected_slaves:[1-9]')
local step, limit = tonumber(ARGV[5]), tonumber(ARGV[6])
local extension = redis.pcall('PTTL', ARGV[4])
if type(extension) == 'number' and tonumber(ARGV[7]) > math.max(0, extension) then
  redis.pcall('SET', ARGV[4], '1', 'PX', ARGV[7])
  extension = tonumber(ARGV[7])
end
extension = type(extension) == 'number' and math.max(0, math.min(extension, step)) or 0
local wanted = math.min(step, limit - elapsed)
if limit > 0 and wanted > extension then
  redis.pcall('SET', ARGV[4], '1', 'PX', string.format('%.0f', wanted))
  extension = wanted
end
local uptime = seconds and seconds * 1000 or -1
return {marker, elapsed, uptime, run and 1 or 0, has_replica and 1 or 0, extension}
