-- Reads and records which Redis processes were the masters of a quorum (see LineupRecorder.cs).
--
-- KEYS: the record. Each line has the time at which a lineup was last seen, on this server's clock, and the lineup.
-- ARGV: the client's clock in milliseconds. With that alone, the script changes nothing, and returns the run id (empty
-- in a cluster), followed by the age and the text of each lineup.
-- Further ARGV, to record lineups: the age at which one is dropped; the name of the key 'admitted'; a run id that
-- loses its admission, or empty; the age and the text of each lineup.

local time = redis.pcall('TIME')
local now = time.err and tonumber(ARGV[1]) or time[1] * 1000 + math.floor(time[2] / 1000)
local record = redis.pcall('GET', KEYS[1])
local is_ours = type(record) == 'string' and string.find(record, '^%d+ %S+=[^\n]+\n')
local ages = {}
for seen, lineup in string.gmatch(is_ours and record or '', '(%d+) ([^\n]+)') do
  ages[lineup] = math.max(0, now - seen)
end

if #ARGV == 2 then
  local info = tostring(redis.pcall('INFO', 'server'))
  local reply = {not string.find(info, '_mode:cluster', 1, true) and string.match(info, 'run_id:(%w+)') or ''}
  for lineup, age in pairs(ages) do reply[#reply + 1] = {age, lineup} end
  return reply
end

local max_age, admitted, returned_run = unpack(ARGV, 2, 4)
if returned_run ~= '' and redis.call('GET', admitted) == returned_run then redis.call('DEL', admitted) end
for at = 5, #ARGV - 1, 2 do
  ages[ARGV[at + 1]] = math.min(tonumber(ARGV[at]), ages[ARGV[at + 1]] or math.huge)
end
local lines, max_lines = {}, 64
for lineup, age in pairs(ages) do
  if age < tonumber(max_age) then lines[#lines + 1] = string.format('%.0f ', now - age) .. lineup .. '\n' end
end
table.sort(lines)
if lines[1] and (is_ours or not record) then
  redis.call('SET', KEYS[1], table.concat(lines, '', math.max(1, #lines - max_lines + 1)))
end
return true
