-- Notes which process last asked in vain for a lock of a quorum (see RedlockDemandSignal.cs).

-- Writes the note, or with a ttl of 0 reports whether another process has written it. The key is not declared, because
-- an ACL for single locks may forbid it. Other processes are then assumed to be waiting. So they are if an application
-- has a key of that name, which stays as it is.
local function demand(lock, _, process, ttl)
  local key = '{' .. lock .. '}:wanted'
  local last = redis.pcall('GET', key)
  if ttl ~= '0' then
    if not last or is_hex(last, 32) then redis.pcall('SET', key, process, 'PX', ttl) end
    return true
  end
  return not last or last == process or {OTHERS_WAIT, 0, 0}
end
