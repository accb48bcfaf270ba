-- The holder journals of shared leases and of scopes (see HolderJournal.cs and ScopeJournal.cs). A journal is a string
-- that ends with the id of its lease and its version, and expires with the lock. It is a string because an existing ACL
-- may allow no commands for hashes or lists. For the same reason its key is not declared, and GETRANGE and APPEND are
-- optional. If the key is forbidden, holders are not recorded.

local journal_module

function journal_verbs()
  if journal_module then return journal_module end
  local verbs = {}
  journal_module = verbs

  -- Maps the id of each shared lease of a lock to the time by which it expires before the key does.
  local function shares_of(lock)
    local held, shares, latest = redis.pcall('GET', lock), {}, 0
    if type(held) ~= 'string' then return shares end
    for id, expiry in string.gmatch(held, '(%x+SHARED_SUFFIX) ?(%d*)') do
      if #id == 32 then
        shares[id] = tonumber(expiry) or 0
        latest = math.max(latest, shares[id])
      end
    end
    for id, expiry in pairs(shares) do shares[id] = latest - expiry end
    return shares
  end

  -- Makes the client repeat its call if a journal is on another node, where it must not fall behind its lease.
  -- text: the result of reading the journal.
  -- is_expected: whether the lock has the journal's lease. A new lease has no journal on any node.
  local function require_local(lock, key, text, is_expected)
    if is_slot_moving(text) or (is_expected and (text or '') == '' and may_be_elsewhere(lock, key)) then
      error({err = 'TRYAGAIN the holders of the lock are moving to another node'})
    end
  end

  -- Returns the end of a journal, or nil if its key is forbidden.
  local function read_end(lock, key, is_expected)
    local text = redis.pcall('GETRANGE', key, -64, -1)
    if type(text) == 'table' then text = redis.pcall('GET', key) or '' end
    require_local(lock, key, text, is_expected)
    if type(text) == 'string' then return string.sub(text, -64) end
  end

  local function has_succeeded(reply)
    local code = reply == true or reply[1]
    return code == true or code == PLACED_AGAIN or code == OTHERS_WAIT or code == JOINED or code == HAS_PERMITS
  end

  -- Whether a scope's new journal lists a hold that has ended according to the stored one. Two activations can reach
  -- the same epoch on different masters, so the epoch does not show that.
  local function revives_hold(key, text)
    local stored = redis.pcall('GET', key)
    for request in string.gmatch(type(stored) == 'string' and stored or '', 'S E (%x+)') do
      if string.find(text, 'S [UHD] ' .. request) then return true end
    end
  end

  -- Runs a verb that writes or extends an exclusive lease, and writes the journal if it succeeds. The verb checks the
  -- epoch. A journal that is left out, because its key is forbidden or moving, no longer has the version of the lease.
  local function write_holds(key, lease, text, verb, lock, ...)
    if revives_hold(key, text) and redis.pcall('GET', lock) == lease then
      return {HELD_BY_OTHER, redis.call('PTTL', lock), 0}
    end
    local reply = verb(lock, ...)
    if has_succeeded(reply) and not may_be_elsewhere(lock, key) then
      redis.pcall('SET', key, text, 'PX', string.format('%d', math.max(1, redis.call('PTTL', lock))))
    end
    return reply
  end

  -- Runs a verb that writes or extends a shared lease, and writes the journal if it succeeds. Guarantees: a journal is
  -- never replaced by one whose writer did not know it, nor left with a gap; and no lease is written beside another one
  -- that begins with the same prefix.
  -- first: the index of the journal's arguments, which include the following.
  -- prefix: that of the lock service for a new lease, and that of the lease itself for an extension.
  -- former, former_version: the id that the verb replaces (or empty), and the last version that may have that id.
  -- first_version, version: the range of versions that the caller has written under the id of the lease.
  -- batch: the lines of further holders, which follow text if the verb says that it has served its whole batch.
  -- is_whole: 1 if text is the whole journal, and 0 if it continues the previous version.
  function verbs.write(first, verb, lock, ...)
    local lease, prefix, former, former_version, first_version, version, batch, is_whole, text =
      unpack(ARGV, first, first + 8)
    local key = journal_key(lock, lease)
    if string.sub(lease, SHARED_SUFFIX_AT) ~= 'SHARED_SUFFIX' then
      return write_holds(key, lease, text, verb, lock, ...)
    end
    local shares = shares_of(lock)
    if not shares[lease] and not (#prefix > 8 and shares[former]) then
      for id, early in pairs(shares) do
        if id ~= former and string.sub(id, 1, #prefix) == prefix then
          local left = redis.call('PTTL', lock) - early
          if left > 0 then return {HELD_BY_OTHER, left, 0, tonumber(string.sub(id, 1, 8), 16)} end
        end
      end
    end
    local last = read_end(lock, key, shares[lease] or shares[former])
    if not last then return verb(lock, ...) end
    local id, stored = string.match(last, ' (%x+) (%d+)\n$')
    stored = tonumber(stored)
    if id and shares[id] and (stored > tonumber(id == lease and version or former_version)
        or (id == lease and stored < tonumber(first_version))) then
      return {HELD_BY_OTHER, 0, 0}
    end
    if is_whole == '0' and not (id == lease and stored == version - 1) then return {JOURNAL_BEHIND, 0, 0} end
    local reply, has_served_batch, token = verb(lock, ...)
    if has_succeeded(reply) then
      -- The proposed token may be another service's, and the holder would get it after a crash.
      if token then text = string.gsub(text, '^(H %x+ %x+ %x*) %d+', string.format('%%1 %.0f', token)) end
      if has_served_batch then text = text .. batch end
      -- Redis formats a Lua number slowly.
      local left = string.format('%d', math.max(1, redis.call('PTTL', lock)))
      if is_whole == '0' and type(redis.pcall('APPEND', key, text)) == 'number' then
        redis.call('PEXPIRE', key, left)
      else
        redis.call('SET', key, is_whole == '0' and redis.call('GET', key) .. text or text, 'PX', left)
      end
    end
    return reply
  end

  -- Deletes the journal of a lease, unless the lock still has that lease under any id.
  function verbs.drop(lock, lease)
    local held = tostring(redis.pcall('GET', lock))
    if held ~= lease and not string.find(held, string.sub(lease, 1, 16) .. '%x%x%x%xSHARED_SUFFIX') then
      redis.pcall('DEL', journal_key(lock, lease))
    end
  end

  -- Returns the text and the remaining time of an exclusive lease's journal, or an empty list.
  -- left: the lock's remaining time. That of the journal is given for the moment at which this was read.
  function verbs.read_holds(lock, lease, left)
    local key = journal_key(lock, lease)
    local text = redis.pcall('GET', key)
    return type(text) == 'string' and {text, left - expires_early_by(lock, key)} or {}
  end

  -- Returns the text and the remaining time of each journal of a lock, in one flat list.
  -- left: as for read_holds().
  function verbs.read(lock, left)
    local journals = {}
    for id in pairs(shares_of(lock)) do
      local key = journal_key(lock, id)
      local text = redis.pcall('GET', key)
      require_local(lock, key, text, true)
      if type(text) == 'string' then
        journals[#journals + 1] = text
        journals[#journals + 1] = left - expires_early_by(lock, key)
      end
    end
    return journals
  end

  return verbs
end
