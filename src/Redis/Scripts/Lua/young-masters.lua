-- Runs a verb on a restarted master of a quorum (see RestartedMasterWriter.cs). Two keys record what happens to a
-- lock meanwhile. They name a lease by the first 16 digits of its id, which stay when it is renamed or upgraded.
--
-- {LOCK}:young marks the last four leases that were written to the master or removed from it.
-- {LOCK}:counted names the lease for whose renewal the master has voted, which catch-up.lua must then leave in place.
--
-- The keys are not declared, because an ACL for single locks may forbid them. No lease is then written to the master.

-- Guarantees, by role:
-- count: an extension succeeds only for a lease that the master has kept through its restart.
-- write: a lease that a majority has accepted is written only together with its mark, and not after its removal. It
--   replaces a lease of LockActors with a lower token, which must have ended.
-- remove: a removal leaves a mark, so that the lease is not written or copied afterwards.
-- ttl: the longest time for which the master has no vote.
-- first: the index of the verb's arguments, which begin with the lease. For a write, the third is a token of it.
local function on_young_master(verb, role, ttl, first)
  return function(lock, fence, ...)
    local function read(key)
      local value = redis.pcall('GET', key)
      return type(value) == 'string' and value or ''
    end
    local function write(name, text)
      local key = '{' .. lock .. '}:' .. name
      return not may_be_elsewhere(lock, key) and not redis.pcall('SET', key, text, 'PX', ttl).err
    end
    local function identity_of(id) return string.sub(id, 1, 16) end
    local lease, held, marks = ARGV[first], read(lock), read('{' .. lock .. '}:young')
    local function is_marked(id) return #id == 32 and string.find(marks, identity_of(id), 1, true) end
    local function is_held() return identity_of(read(lock)) == identity_of(lease) end

    -- The lease that the lock holds must not lose its mark, or it would count as kept.
    local newest = identity_of(lease) .. ' ' .. (is_marked(held) and identity_of(held) .. ' ' or '')
    local with_lease = is_marked(lease) and marks or string.sub(newest .. marks, 1, 4 * 17)

    if role == 'write' then
      local was_held = is_held()
      if (is_marked(lease) and not was_held) or not write('young', with_lease) then return {NO_VOTE, 0, 0} end
      local known, counter = read_fence(fence)
      local is_ours = held == string.match(known or '', RECORD_LEASE) or is_marked(held)
      if is_ours and not was_held and counter < tonumber(ARGV[first + 2]) then redis.call('DEL', lock) end
    end
    local reply = verb(lock, fence, ...)
    if role == 'count' and reply == true then
      if is_marked(lease) then return {UNCOUNTED, 0, 0} end
      write('counted', identity_of(lease))
    elseif role ~= 'count' and not is_held() then
      write('young', role == 'remove' and with_lease or marks)
    end
    return reply
  end
end
