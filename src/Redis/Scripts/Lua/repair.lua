-- Copies a lease that a majority of a quorum has to a master that missed or refused it (see LockRepair.cs).

-- Guarantees: it changes nothing unless the lock and its fence are as they were before the other masters were read. It
-- never shortens a lease or replaces a later journal, and never writes a lease whose removal has left a mark.
-- seen, seen_fence: the lock's value, or empty if it was free, and its fence record.
-- journal, early: the lease's journal or empty, and by how much it expires before the lease.
-- version: the latest version of a stored journal that it may replace.
local function repair(lock, fence, lease, ttl, record, retention, seen, seen_fence, journal, version, early)
  local function read(name)
    local text = redis.pcall('GET', '{' .. lock .. '}:' .. name)
    return type(text) == 'string' and text or ''
  end
  local identity, held = string.sub(lease, 1, 16), redis.pcall('GET', lock)
  local has_changed = is_third_party(held) or (held or '') ~= seen or (read_fence(fence) or '') ~= seen_fence
  if has_changed or (not held and string.find(read('young'), identity, 1, true)) then return {HELD_BY_OTHER, 0, 0} end

  local stored = tonumber(string.match(string.sub(read('holders:' .. identity), -64), ' (%d+)\n$') or 0)
  local has_later_journal = journal ~= '' and stored > tonumber(version)
  -- The lease under another id may be a claim that has been repeated since the read, and that can still win.
  if has_later_journal and held and held ~= lease then return {HELD_BY_OTHER, 0, 0} end

  -- A later journal is prolonged with its lease, or it would show that a process without journals has extended that.
  local key = journal_key(lock, lease)
  local keeps_journal = has_later_journal and held
  if keeps_journal then early = math.max(0, expires_early_by(lock, key)) end

  ttl = math.max(tonumber(ttl), redis.call('PTTL', lock))
  redis.call('SET', lock, lease, 'PX', ttl)
  redis.call('SET', fence, record, 'PX', fence_ttl(fence, retention))
  if keeps_journal then
    redis.pcall('PEXPIRE', key, math.max(1, ttl - early))
  elseif journal ~= '' and not has_later_journal and not may_be_elsewhere(lock, key) then
    redis.pcall('SET', key, journal, 'PX', math.max(1, ttl - early))
  end
  return true
end
