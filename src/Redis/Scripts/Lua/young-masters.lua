-- Runs a verb on a recently restarted master of a quorum (see YoungMasterCalls.cs).
--
-- The key '{LOCK}:young' marks the last four leases that were written to the master or removed from it while it had no
-- vote. It names each by the first 16 digits of its id, which stay when a shared lease is renamed or upgraded. The key
-- is not declared, because an ACL for single locks may forbid it. Nothing is then written to the master.

-- Guarantees, by role:
-- count: an extension succeeds only for a lease that the master has kept through its restart.
-- write: a lease that a majority has accepted is written only together with its mark. It replaces an earlier lease that
--   LockActors wrote, which must have ended.
-- remove: a removal leaves a mark, so that catch-up.lua does not copy the lease afterwards.
-- marks_ttl: the longest time for which the master has no vote.
-- first: the index of the verb's arguments, which begin with the lease. For a write, the third is a token of it.
local function on_young_master(verb, role, marks_ttl, first)
  return function(lock, fence, ...)
    local key, lease = '{' .. lock .. '}:young', ARGV[first]
    local identity, marks = string.sub(lease, 1, 16), redis.pcall('GET', key)
    if type(marks) ~= 'string' then marks = '' end

    local function is_marked(id) return #id == 32 and string.find(marks, string.sub(id, 1, 16), 1, true) end
    local function is_held() return string.sub(tostring(redis.pcall('GET', lock)), 1, 16) == identity end
    local function write_marks(text)
      return not may_be_elsewhere(lock, key) and not redis.pcall('SET', key, text, 'PX', marks_ttl).err
    end
    local with_lease = is_marked(lease) and marks or string.sub(identity .. ' ' .. marks, 1, 4 * 17)

    if role == 'write' then
      if not write_marks(with_lease) then return {NO_VOTE, 0, 0} end
      local held, known, counter = redis.pcall('GET', lock), read_fence(fence)
      local described = string.match(known or '', '^%d+|%d+|(%x+)')
      local is_ours = type(held) == 'string' and (held == described or is_marked(held))
      if is_ours and not is_held() and counter < tonumber(ARGV[first + 2]) then redis.call('DEL', lock) end
    end
    local reply = verb(lock, fence, ...)
    if role == 'count' and reply == true and is_marked(lease) then return {UNCOUNTED, 0, 0} end
    if role ~= 'count' and not is_held() then write_marks(role == 'remove' and with_lease or marks) end
    return reply
  end
end
