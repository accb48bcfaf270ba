-- The first part of the lease script. If the server is not the one that the client has admitted, the whole script
-- returns 'changed' and writes nothing. So no new lease reaches a server during its grace period.
-- ARGV[2] is the name of the marker key, or empty for no comparison. ARGV[3] is its expected value; a leading '+' also
-- asks for a comparison of the run id.

if #ARGV > 3 and ARGV[2] ~= '' then
  local expected = ARGV[3]
  if string.sub(expected, 1, 1) == '+' then
    -- A promoted replica has a copy of the marker, which begins with the run id of its old master.
    expected = string.sub(expected, 2)
    local run = string.match(tostring(redis.pcall('INFO', 'server')), 'run_id:(%w+)')
    if run and run ~= string.match(expected, '^%w+') then return 'changed' end
  end
  local marker = redis.pcall('GET', ARGV[2])
  -- A marker that the script may not read is ignored, unless a cluster has it on another shard.
  local is_known = type(marker) ~= 'table' or string.find(tostring(marker.err), 'non local key')
  if marker ~= expected and is_known then return 'changed' end
end
