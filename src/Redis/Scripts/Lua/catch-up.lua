-- Reads the locks of a quorum's masters, and writes them to a restarted one (see MasterCopier.cs).
--
-- ARGV: the verb; the run id that the master must have; the id of the copying process; the TTL of its claim; MaxTtl;
-- the uptime at which the master may vote without a copy; the arguments of the verb.
-- KEYS: for the verbs that write, those of QuorumRecord.Keys; then those of the verb.
-- Returns true or a list, or a word that says why nothing was done.

local verb, run, process, claim_ttl, max_ttl, voting_uptime = unpack(ARGV, 1, 6)
local info = redis.call('INFO', 'server')
if not string.find(info, 'run_id:' .. run, 1, true) then return 'restarted' end

-- Returns the value of a string key and its remaining time. The value of any other key is empty.
local function read(key)
  local value = redis.pcall('GET', key)
  return type(value) == 'string' and value or '', redis.call('PTTL', key)
end

-- Returns the value and the remaining time of a lock. A key of another type or without an expiry is no lock, and has
-- the value '?' and no time.
local function read_lock(lock)
  local value, left = read(lock)
  if left == -2 then return '', 0 end
  if left == -1 or value == '' then return '?', 0 end
  return value, math.max(1, left)
end

-- The key of the holder journal of a lease, or false for any other value (see journals.lua).
local function journal_key(lock, value)
  return #value == 32 and not string.find(value, '%X') and '{' .. lock .. '}:holders:' .. string.sub(value, 1, 16)
end

-- Returns a lease's journal, its version and by how much it expires before the lease, or nothing if there is none.
local function read_journal(lock, value)
  local key = journal_key(lock, value)
  local text = key and redis.pcall('GET', key)
  local version = type(text) == 'string' and string.match(string.sub(text, -64), ' ' .. value .. ' (%d+)\n$')
  if not version then return end
  return text, tonumber(version), math.max(0, expires_early_by(lock, key))
end

-- The digits that stay when a lease is renamed or upgraded.
local function identity_of(lease) return string.sub(lease, 1, 16) end

-- Whether a lease was written or removed while the master had no vote (see young-masters.lua).
local function is_marked(marks, value)
  return #value == 32 and string.find(redis.call('GET', marks) or '', identity_of(value), 1, true)
end

-- The key with the record of a lock's lease, after a raised counter has replaced that record.
local function kept_key(lock) return '{' .. lock .. '}:kept' end

-- Whether a fence record names a lease.
local function describes(record, value) return #value == 32 and string.find(record, identity_of(value), 1, true) end

if verb == 'check' then return true end

-- KEYS: fencing counters and high-water marks. Returns the value and the remaining time of each.
if verb == 'read counters' then
  local counters = {}
  for i, key in ipairs(KEYS) do counters[i] = {read(key)} end
  return counters
end

-- KEYS: the key, the fence and the marks of each lock. Returns the fields of LockReading.cs for each.
if verb == 'read locks' then
  local locks = {}
  for at = 1, #KEYS, 3 do
    local value, left = read_lock(KEYS[at])
    local fence, fence_left = read(KEYS[at + 1])
    local mark = is_marked(KEYS[at + 2], value) and 1 or 0
    local kept = #value == 32 and not describes(fence, value) and read(kept_key(KEYS[at])) or ''
    kept = describes(kept, value) and kept or ''
    locks[#locks + 1] = {value, left, fence, fence_left, mark, kept, read_journal(KEYS[at], value)}
  end
  return locks
end

-- The remaining verbs write. Guarantees: none of them changes a master that may vote.
local admitted, copier, blocked, outdated, last_max_ttl = unpack(KEYS, 1, 5)
if redis.call('GET', admitted) == run then return 'admitted' end
if (redis.call('GET', copier) or process) ~= process then return 'claimed' end
if verb == 'resign' then return redis.call('DEL', copier) >= 0 end
if has_outdated_client(outdated, last_max_ttl) then return OUTDATED_CLIENT end
if (string.match(info, 'uptime_in_seconds:(%d+)') + 1) * 1000 >= tonumber(voting_uptime) then return 'old enough' end
redis.call('SET', copier, process, 'PX', claim_ttl)
if verb == 'claim' then return true end

if verb == 'admit' then
  redis.call('SET', admitted, run)
  redis.call('DEL', copier)
  return true
end

-- Redis would format a large Lua number with an exponent.
local function at_least(ttl, key) return string.format('%.0f', math.max(1, tonumber(ttl), redis.call('PTTL', key))) end

-- Replaces a fence record or a high-water mark with a higher one, or a copied counter with its full record. A key that
-- is neither stays. A ttl of -1 means no expiry. Returns the text that it has replaced, if any.
local function raise(key, text, ttl)
  local function counter_of(record)
    local counter = tonumber(string.match(record, RECORD_LAST)) or 0
    return counter > 9007199254740991 and 0 or counter
  end
  local own, left = read(key)
  if left ~= -2 and not (string.find(own, RECORD_IS_ONLY_LAST) or string.find(own, RECORD_HAS_TOKENS)) then return end
  local completes_own = string.find(own, RECORD_IS_ONLY_TOKENS) and #text > #own and string.sub(text, 1, #own) == own
  if counter_of(text) <= counter_of(own) and not completes_own then return end
  if ttl == ANY then redis.call('SET', key, text) else redis.call('SET', key, text, 'PX', at_least(ttl, key)) end
  return own
end

-- Stores a replaced fence record, unless another program has a key of that name.
local function set_aside(lock, record)
  local own = redis.pcall('GET', kept_key(lock))
  if own and not (type(own) == 'string' and string.find(own, RECORD_LEASE)) then return end
  redis.pcall('SET', kept_key(lock), record, 'PX', max_ttl)
end

-- KEYS: fencing counters and high-water marks. ARGV: the value and the TTL of each.
-- Only its record tells a lease from another program's value, so that is set aside for a later copy.
if verb == 'raise counters' then
  for i = 1, #KEYS - 5 do
    local replaced = raise(KEYS[5 + i], ARGV[5 + 2 * i], ARGV[6 + 2 * i]) or ''
    local lock = replaced ~= '' and string.match(KEYS[5 + i], '^{(.*)}:fence$')
    if lock and describes(replaced, (read(lock))) then set_aside(lock, replaced) end
  end
  return true
end

-- Makes a lock hold a value, or with an empty one frees it. Guarantees: it replaces only the value that the caller
-- has shown to be the quorum's own, or with a placeholder any that the quorum has written since the restart. Only a
-- placeholder replaces a lease for whose renewal the master has voted, and it lasts for MaxTtl at most. No other value
-- is shortened, and a lease whose removal has reached the master is not written.
-- seen, seen_fence: that value or empty, and the fence record, both from before the other masters were read.
-- journal, version, early: the lease's journal or empty, its version, and by how much it expires before the lease.
-- Returns whether the lock has the value.
local function write_lock(lock, fence, marks, seen, seen_fence, value, ttl, record, record_ttl, journal, version, early)
  local held, left = read_lock(lock)
  local is_known = held == '' or held == seen or held == value or held == PLACEHOLDER or is_marked(marks, held)
  if not is_known or (held ~= '' and left == 0) then return false end
  local counted = '{' .. lock .. '}:counted'
  local is_counted = held ~= '' and redis.call('GET', counted) == identity_of(held)
  if held == value or value == PLACEHOLDER then
    if value == '' then return true end
    if is_counted then redis.call('SET', counted, identity_of(value), 'PX', max_ttl) end
    ttl = at_least(ttl, lock)
    if value == PLACEHOLDER and tonumber(ttl) > tonumber(max_ttl) then ttl = max_ttl end
  elseif is_counted or held ~= seen or read(fence) ~= seen_fence then
    return false
  elseif value == '' then
    return redis.call('DEL', lock) == 1
  elseif is_marked(marks, value) then
    if identity_of(held) ~= identity_of(value) then return false end
  elseif describes(record, value) then
    redis.call('SET', marks, string.sub(identity_of(value) .. ' ' .. read(marks), 1, 4 * 17), 'PX', max_ttl)
  end

  local own, own_version, own_early = read_journal(lock, value)
  if own and held == value and own_version > tonumber(version) then journal, early = own, own_early end
  redis.call('SET', lock, value, 'PX', ttl)
  raise(fence, record, record_ttl)
  if journal ~= '' then
    redis.call('SET', journal_key(lock, value), journal, 'PX', string.format('%.0f', math.max(1, ttl - early)))
  end
  if value == PLACEHOLDER then redis.call('SET', blocked, '1', 'PX', at_least(ttl, blocked)) end
  return true
end

-- KEYS: as for 'read locks'. ARGV: nine arguments of write_lock for each lock.
local results = {}
for i = 0, (#KEYS - 5) / 3 - 1 do
  local key, at = 6 + 3 * i, 7 + 9 * i
  results[i + 1] = write_lock(KEYS[key], KEYS[key + 1], KEYS[key + 2], unpack(ARGV, at, at + 8)) and 1 or 0
end
return results
