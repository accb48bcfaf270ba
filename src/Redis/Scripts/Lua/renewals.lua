-- Extends and reads leases. Creating a function is a large part of a script's run time, so these less frequent verbs
-- are created on first use. The same holds for the modules in wait-queue.lua and shared-leases.lua.

local lease_module, shared_verbs, journal_verbs

local function lease_verbs()
  if lease_module then return lease_module end
  local verbs = {}
  lease_module = verbs

  -- Parses the lease's first token from a fence record.
  function verbs.first_token(text)
    return tonumber(string.match(text or '', RECORD_FIRST))
  end

  -- Adds tokens to the fencing counter, raises it to at least last, and returns it. It never lowers the counter.
  -- text: the record that describes the lease from now on.
  function verbs.raise(fence, counter, more, last, text, retention)
    counter = math.max(counter + more, tonumber(last))
    text = string.format('%.0f', counter) .. (string.match(text, RECORD_AFTER_LAST) or '')
    redis.call('SET', fence, text, 'PX', fence_ttl(fence, retention))
    return counter
  end

  -- The keys that this server may have evicted: 'volatile', 'allkeys', or false for none or if INFO is forbidden.
  local evicted
  local function evicted_keys()
    if evicted == nil then
      evicted = string.find(tostring(redis.pcall('INFO', 'stats')), 'evicted_keys:[1-9]')
        and string.match(tostring(redis.pcall('INFO', 'memory')), 'maxmemory_policy:(%a+)%-') or false
    end
    return evicted
  end

  -- Whether two fence records describe the same lease, but name different holders.
  local function has_new_holder(known, text)
    if not known or known == text then return false end
    local grant, holder = string.match(known, RECORD_GRANT_AND_HOLDER)
    local new_grant, new_holder = string.match(text, RECORD_GRANT_AND_HOLDER)
    return grant == new_grant and holder ~= new_holder
  end

  -- By how much the first token in the fence record exceeds that of an extension, or 0 if that names no epoch.
  -- A lease that was written again keeps its id and its epoch, and has a higher token.
  local function token_lead(known, text, epoch)
    if not epoch or epoch == ANY_EPOCH or not known or known == text then return 0 end
    if string.match(known, RECORD_LEASE) ~= string.match(text, RECORD_LEASE) then return 0 end
    return verbs.first_token(known) - verbs.first_token(text)
  end

  -- Extends a lease. Guarantees: it never overwrites a live lease of another holder, and it shortens a lease only if
  -- the clock went back. With PUT_BACK it never restores a lease that was released, revoked or succeeded by another.
  --
  -- That last guarantee assumes that the fence has survived, because only its counter shows that the lease has ended.
  -- If Redis has lost the fence too, an ended lease looks like a lost one, and is restored if it is still renewed.
  -- Only a loss by eviction is detected here.
  --
  -- The arguments form four groups, with one line each. They are not tables, which each renewal would have to allocate.
  -- The lease and its fence:
  --   ttl: the new TTL, or CHECK_ONLY_TTL to check only that the lease exists.
  --   last, more: its last token, and how many tokens to add. last includes them.
  --   text, retention: its fence record, and the TTL of that.
  --   longest: the longest possible TTL. With more time left the clock went back, and the TTL is reset unless another
  --     process has claimed the lease.
  -- If Redis does not have the lease:
  --   if_missing: a MissingLeasePolicy.
  --   old: a lease that ended before this one and may be replaced, or empty.
  --   is_reclaim: 1 in a grace period, which issues none of the tokens that an earlier lease has reserved.
  --   is_granted: 1 if the caller has granted this exclusive lease, as for drop_ended() in shared-leases.lua.
  -- If the lease gets a new id:
  --   former, most_left: its previous id, which is replaced (or empty), and the most time that it may have left.
  -- If another process may have claimed the lease:
  --   epoch: as for is_claimed(), or nothing. With an epoch, an extension with an outdated token is refused too, and a
  --     master that has missed the repeated write of a lease gets its token.
  function verbs.extend(
      lock, fence, lease, ttl, last, text, retention, more, longest,
      if_missing, old, is_reclaim, is_granted,
      former, most_left,
      epoch)
    local held = redis.pcall('GET', lock)
    if is_third_party(held) then return {HELD_BY_OTHER, redis.call('PTTL', lock), 0} end
    -- A placeholder may stand for this very lease, so it does not show that the lease has ended.
    if held == PLACEHOLDER then return {NO_VOTE, 0, 0} end
    local known, counter = read_fence(fence)
    local extends = tonumber(ttl) > CHECK_ONLY_TTL

    -- The lock has the lease under its previous id. An extension gives it the new id, and a new record below.
    if former ~= '' and held == former then
      if extends then
        local left = redis.call('PTTL', lock)
        if left > tonumber(most_left) then return {HELD_BY_OTHER, left, counter} end
        if counter > tonumber(last) then return {FENCE_TOO_LOW, 0, counter} end
        redis.call('SET', lock, lease, 'PX', math.max(left, tonumber(ttl)))
        known = nil
      end
      held = lease
    end

    -- The lock has the lease. This is the usual case.
    if held == lease then
      local left, lead = redis.call('PTTL', lock), token_lead(known, text, epoch)
      if lead > 0 or (epoch and is_claimed(lock, lease, known, epoch)) then return {HELD_BY_OTHER, left, counter} end
      local is_overlong = left > tonumber(longest) and counter <= tonumber(last)
      if extends and (left < tonumber(ttl) or is_overlong) then redis.call('PEXPIRE', lock, ttl) end
      local replaces_record = not known or lead < 0 or string.find(text, RECORD_IS_REENTERED)
        or (extends and has_new_holder(known, text))
      local raises_counter = more ~= '0' or counter < tonumber(last)
      if replaces_record or raises_counter then
        verbs.raise(fence, counter, more, last, replaces_record and text or known, retention)
      else
        redis.call('PEXPIRE', fence, fence_ttl(fence, retention))
      end
      return true
    end

    -- A reservation of the wait queue is no lease. A promoted replica may have the one that this lease had replaced.
    local first = verbs.first_token(text)
    local restores = if_missing ~= REFUSE and (is_reclaim == '1' or counter < first)
    if held and restores and is_hex(string.match(held, '^turn:(.*)'), 16) then held = false end

    -- The lock has another value. Only a lease that is put back replaces one, and only one that is known to have ended.
    local puts_back = if_missing == PUT_BACK
    if held and puts_back and shared_verbs().drop_ended(lock, fence, text, old, is_granted == '1') then
      held, known, counter = false, read_fence(fence)
    end
    if held and not (puts_back and held == old) then return {HELD_BY_OTHER, redis.call('PTTL', lock), counter} end

    -- The lease is missing, and nothing is in its way.
    if if_missing == REFUSE then return {ABSENT, 0, counter} end
    -- Another holder may have had the lock after an eviction, and its fence may have been evicted too.
    if puts_back and not held and evicted_keys() then
      return {evicted == 'allkeys' and MAY_BE_EVICTED or ABSENT, 0, counter}
    end
    -- A fence that has counted the lease shows that Redis did not lose it, so it has ended.
    if puts_back and counter >= first then return {ABSENT, 0, counter} end
    local recorded = verbs.first_token(known)
    -- An earlier lease that was restored from outdated memory has reserved these tokens, which a grace period keeps
    -- from being issued. The mark of a revoke is only one above the token.
    local is_outdated = is_reclaim == '1' and recorded and recorded < first
    if is_outdated and counter > first + 1 then counter = 0 end
    local has_successor = counter > first and recorded ~= first
    if has_successor then return {FENCE_TOO_LOW, 0, counter} end
    if if_missing == REPORT then return {MISSING, 0, counter} end
    redis.call('SET', lock, lease, 'PX', ttl)
    verbs.raise(fence, counter, more, last, text, retention)
    return {PLACED_AGAIN, 0, counter}
  end

  -- Removes a key that has more time left than the longest lease can. A key without an expiry stays, because no clock
  -- error causes that.
  -- seen: the only value to remove, or empty for any.
  function verbs.remove_overlong(lock, _, longest, seen)
    local held = redis.pcall('GET', lock)
    if not held then return {ABSENT, 0, 0} end
    local left = redis.call('PTTL', lock)
    if type(held) == 'table' or left <= tonumber(longest) or (seen ~= '' and held ~= seen) then
      return {HELD_BY_OTHER, left, 0}
    end
    redis.call('DEL', lock)
    return true
  end

  -- Returns the lock's value, its remaining time and the fence record. For shared leases it adds 1 or 0, for whether
  -- they may have ended, and their journals. For an exclusive lease it adds 0 and its journal. It changes nothing.
  function verbs.load(lock, fence)
    local held = redis.pcall('GET', lock)
    if is_third_party(held) then held = '?' end
    local state = {held or '', redis.call('PTTL', lock), redis.call('GET', fence) or ''}
    if held and string.find(held, 'SHARED_SUFFIX') then
      state[4], state[5] = shared_verbs().may_have_ended(lock) and 1 or 0, journal_verbs().read(lock, state[2])
    elseif held and held ~= '?' then
      state[4], state[5] = 0, journal_verbs().read_holds(lock, held, state[2])
    end
    return state
  end

  return verbs
end
