-- Reads what the store check needs to know of a server. Guarantees: it changes nothing.
--
-- KEYS: an auxiliary key that never exists, or none if the user may not name it.
-- ARGV: the name of a lease; the name of a channel; the command lines to test, with KEY and CHANNEL as placeholders.
-- Returns the text of INFO; the error with which a write fails, or empty; and the command lines that the user may not
-- run, or nil if the server cannot tell. 'LEASE' among them stands for the keys of leases.

-- A command that the server cannot test counts as allowed.
local function may(...)
  local is_known, is_allowed = pcall(redis.acl_check_cmd, ...)
  return not is_known or is_allowed
end

local denied = false
if KEYS[1] and pcall(function() redis.acl_check_cmd('PING') end) then
  denied = {}
  local names = {KEY = KEYS[1], CHANNEL = ARGV[2]}
  for i = 3, #ARGV - 1 do
    local words = {}
    for word in string.gmatch(ARGV[i], '%S+') do words[#words + 1] = names[word] or word end
    if not may(unpack(words)) then denied[#denied + 1] = ARGV[i] end
  end
  if may('SET', KEYS[1], '') and not may('SET', ARGV[1], '') then denied[#denied + 1] = 'LEASE' end
end

local info = (not denied or may('INFO')) and redis.pcall('INFO')
-- XX writes no missing key, but Redis refuses the command for the same reasons as it refuses a lease.
local write = KEYS[1] and (not denied or may('SET', KEYS[1], '')) and redis.pcall('SET', KEYS[1], '', 'XX')
return {type(info) == 'string' and info or '', type(write) == 'table' and write.err or '', denied}
