-- Shared leases, by which the readers of several lock services hold a lock together, or share the permits of a
-- semaphore. Each service has one lease for all of its holders. The id of a shared lease ends in twelve zeros.
--
-- The lock's value is the id of a single read lease, 'readers:LEASE UNTIL;...' or 'permitsLIMIT:LEASE UNTIL
-- PERMITS;...', in milliseconds on this Redis's clock. The key expires with its last lease. A process without shared
-- leases treats the last two forms as a third-party client's key.
--
-- An entry ends in ' m' if all holders of its lease allow mixed limits. LIMIT follows the rules of StoredLimit.cs. A
-- process without mixed limits ignores that mark, and drops it when it writes the value.
--
-- The first token in the fence record is the token of all readers, and identifies the leases that belong together.
-- Holders of permits take further tokens from the counter. Without the right to run TIME, joining is an error.

local shared_module

function shared_verbs()
  if shared_module then return shared_module end
  local verbs, queues, first_token = {}, queue_verbs(), lease_verbs().first_token
  shared_module = verbs

  local function is_shared_id(id) return is_hex(id, 32) and string.sub(id, SHARED_SUFFIX_AT) == 'SHARED_SUFFIX' end

  -- Whether the result of a GET has one of the forms of a shared lock.
  local function is_shared_value(held)
    return type(held) == 'string'
      and is_shared_id(string.match(held, '^readers:(%x+) %d') or string.match(held, '^permits%d+:(%x+) %d') or held)
  end

  -- Whether an id is that of a read lease, and not of an exclusive or a semaphore lease.
  local function is_of_readers(id) return is_shared_id(id) and string.sub(id, 19, 19) < '8' end

  -- The permits of all leases, except the one at an index.
  local function permits_taken(all, except)
    local sum = 0
    for i, each in ipairs(all) do if i ~= except then sum = sum + each[3] end end
    return sum
  end

  -- Whether a lease other than the one at an index fixes the stored limit.
  local function is_fixed(all, except)
    for i, each in ipairs(all) do if i ~= except and not each[4] then return true end end
  end

  -- Parses a request's limit, and whether it allows mixed limits.
  local function read_limit(text)
    local limit = tonumber(text)
    return limit or tonumber(string.sub(text, 1, -2)), not limit
  end

  -- Parses the first of a request's quotas: the permits that it needs for one waiter, for two, and so on.
  local function first_quota(quotas) return tonumber(string.match(quotas, '%d+')) end

  -- Returns the largest quota that a lease may have, how many waiters it serves, and whether that is all of them. The
  -- rule is that of PermitSupply.cs.
  -- all, own: the leases of the lock, and the index that this lease has or will get.
  local function largest_quota(quotas, limit, all, own, others_wait)
    local free, has = limit - permits_taken(all, own), all[own] and all[own][3] or 0
    local equal_part = limit / math.max(#all, own)
    local share = others_wait and 0 or has < equal_part and equal_part or limit
    local largest, served = 0, 0
    for quota in string.gmatch(quotas, '%d+') do
      if tonumber(quota) > (served == 0 and free or math.min(free, share)) then return largest, served, false end
      largest, served = tonumber(quota), served + 1
    end
    return largest, served, true
  end

  -- The index of a lease, or nil.
  local function find(all, id)
    if not all then return nil end
    for i, each in ipairs(all) do if each[1] == id then return i end end
  end

  -- The entry of the same lease under another id. A lease gets a new id after a write that may still arrive.
  local function find_renamed(all, id)
    for _, each in ipairs(all) do
      if each[1] ~= id and string.sub(each[1], 1, 16) == string.sub(id, 1, 16) then return each end
    end
  end

  -- Whether the lock has a lease of the same lock service as an id, other than one that is known to have ended.
  local function has_lease_of_service(all, id, ended)
    for _, each in ipairs(all) do
      if each[1] ~= ended and string.sub(each[1], 1, 8) == string.sub(id, 1, 8) then return true end
    end
  end

  -- Stores the leases and returns the key's TTL, or deletes the lock if there are none.
  local function write(lock, all, now, limit)
    if not all[1] then redis.call('DEL', lock) return end
    local latest, parts = 0, {}
    for i, each in ipairs(all) do
      latest = math.max(latest, each[2])
      parts[i] = string.format(limit > 0 and '%s %.0f %.0f' or '%s %.0f', each[1], each[2], each[3])
      if each[4] then parts[i] = parts[i] .. ' m' end
    end
    local text = limit > 0 and string.format('permits%.0f:', limit) .. table.concat(parts, ';')
      or all[2] and 'readers:' .. table.concat(parts, ';')
      or all[1][1]
    local left = string.format('%.0f', math.max(1, latest - now))
    -- A relative expiry would grow by any stall since now was read, and outlast the journals of other services. A Redis
    -- older than 6.2 refuses PXAT.
    if redis.pcall('SET', lock, text, 'PXAT', string.format('%.0f', now + left)).err then
      redis.call('SET', lock, text, 'PX', left)
    end
    return left
  end

  -- When a key expires. The time is read last, so that a stall cannot shorten a lease, and a second reading keeps it
  -- from prolonging one (see expiries.lua).
  -- since: an earlier reading of the time.
  local function expiry_of(key, since)
    local left, now = redis.call('PTTL', key), queues.now_ms()
    return now == since and left + now or math.min(left + now, redis.call('PTTL', key) + queues.now_ms())
  end

  -- Returns the time, the unexpired leases as {id, expiry, permits, mixes}, and the limit, which is 0 for readers. It
  -- returns no leases for any other kind of value. A reader that has outlasted all other readers becomes the whole
  -- value, as if they had released.
  local function read_shares(lock)
    local held, now, all = redis.pcall('GET', lock), queues.now_ms(), {}
    if not now or not is_shared_value(held) then return now end
    if is_of_readers(held) then return now, {{held, expiry_of(lock, now), 0}}, 0 end
    local limit = string.match(held, '^permits(%d+):') or string.match(held, '^readers:') and 0
    if not limit then return now end
    for id, expiry, permits, mark in string.gmatch(held, '(%x+) (%d+) ?(%d*) ?(m?)') do
      if #id == 32 and tonumber(expiry) > now then
        all[#all + 1] = {id, tonumber(expiry), tonumber(permits) or 0, mark == 'm'}
      end
    end
    if limit == 0 and #all == 1 then write(lock, all, now, 0) end
    return now, all, tonumber(limit)
  end

  -- The key with the replication id of the master that last heard from a holder. If an ACL forbids this key or INFO,
  -- or an application has a key of that name, shared leases are assumed to have holders.
  local function master_key(lock) return '{' .. lock .. '}:master' end

  -- Returns the replication id in that key or false, and whether the key is missing.
  local function noted_master(lock)
    local value = redis.pcall('GET', master_key(lock))
    return is_hex(value, 40) and value, not value
  end

  local replid
  local function this_master()
    replid = replid or string.match(tostring(redis.pcall('INFO', 'replication')), 'master_replid:(%x+)')
    return replid
  end

  -- Records that this master has heard from a holder.
  -- lacks_key: whether a declared key is missing, which shows that the slot is not moving.
  local function note_alive(lock, left, lacks_key)
    if not this_master() then return end
    local key = master_key(lock)
    left = left or redis.call('PTTL', lock)
    if lacks_key and redis.pcall('SET', key, replid, 'PX', left, 'NX') then return end
    local noted, is_missing = noted_master(lock)
    if noted or (is_missing and not may_be_elsewhere(lock, key)) then redis.pcall('SET', key, replid, 'PX', left) end
  end

  -- Whether no holder has renewed the shared leases since a failover. A promoted replica may have missed their end, and
  -- the grants that followed.
  function verbs.may_have_ended(lock)
    local master = is_shared_value(redis.pcall('GET', lock)) and noted_master(lock)
    return master and master ~= (this_master() or master)
  end

  -- Deletes such leases if a lease with a later token is being restored, which proves that they ended.
  -- text: the fence record of that lease.
  -- old: a lease that is known to have ended before it, or empty. A process may have restored that from outdated
  --   memory, and raised its counter since. So only its first token counts, and its fence goes too. The counter
  --   decides only for an upgrade of that very lease, because it shows whether the upgrade was undone.
  -- is_granted: whether the caller has granted the lease, so that it is no upgrade that was undone.
  function verbs.drop_ended(lock, fence, text, old, is_granted)
    local held = old ~= '' and redis.pcall('GET', lock)
    if is_shared_value(held) and string.find(held, old, 1, true) then
      local record, counter = read_fence(fence)
      local is_upgrade = string.sub(old, 1, 16) == string.sub(string.match(text, RECORD_LEASE), 1, 16)
      if ((is_granted or not is_upgrade) and first_token(record) or counter) < first_token(text) then
        redis.call('DEL', fence)
        return redis.call('DEL', lock)
      end
    end
    return verbs.may_have_ended(lock) and select(2, read_fence(fence)) < first_token(text)
      and redis.call('DEL', lock)
  end

  -- Notifies the first waiting process, which may be able to share the lock, and returns its entry.
  local function notify_next(lock, wait_queue, now, ticket, channel)
    local next = queues.live_entries(wait_queue, now, ticket)[1]
    if next then redis.pcall('PUBLISH', channel .. next[2], lock) end
    return next
  end

  -- Whether a lock has leases of the same kind as a request, which may leave room for it.
  local function might_join(lock, limit, permits)
    local id = string.match(tostring(redis.pcall('GET', lock)), '%x+SHARED_SUFFIX')
    return id and #id == 32 and is_of_readers(id) == (limit == 0) and (limit == 0 or permits < limit)
  end

  -- Writes a shared lease, or replaces one. Guarantees: a lease joins only leases of its own kind, and of its own
  -- limit unless one side allows mixed limits. It never exceeds its limit, and never passes a process that has waited
  -- longer, so that writers do not starve. An exclusive lease replaces this service's shared lease only if there is no
  -- other. No lease joins itself under another id.
  -- A second result of true says that the lease has its last quota, and the very tokens from first to last.
  -- A third is the first token of a semaphore lease that has joined others.
  function verbs.queue(
      lock, fence, wait_queue, limit, quotas, ticket, waited, channel, lease, ttl, first, last, text, retention, old,
      old_left, old_epoch, ...)
    local now, all, stored_limit = read_shares(lock)
    local limit, mixes = read_limit(limit)
    local permits = first_quota(quotas)
    local shares = limit > 0 or is_of_readers(lease)
    local own = find(all, old)
    -- An upgrade is refused while there are other readers, and keeps its read lease.
    if own and all[2] and old_left ~= ANY then
      return {HELD_BY_OTHER, redis.call('PTTL', lock), 0}
    elseif own and all[2] then
      table.remove(all, own)
      write(lock, all, now, stored_limit)
      old, old_left, old_epoch = '', ANY, ANY_EPOCH
    elseif own then
      -- Only its own lease is there. Store it as a plain id, which place() can replace.
      write(lock, all, now, 0)
      all = nil
    end
    local renamed = all and shares and find_renamed(all, lease)
    if renamed then return {HELD_BY_OTHER, renamed[2] - now, 0} end
    if all and all[1] and limit > 0 and stored_limit > 0 and limit ~= stored_limit and not mixes and is_fixed(all) then
      return {OTHER_LIMIT, 0, stored_limit}
    end
    if all and all[1] and shares and (limit > 0) == (stored_limit > 0) and not verbs.may_have_ended(lock) then
      local others, known = queues.live_entries(wait_queue, now, ticket)
      local again = find(all, lease)
      local quota, served, serves_all = 0, 0, false
      if limit > 0 then quota, served, serves_all = largest_quota(quotas, limit, all, again or #all + 1, others[1]) end
      local is_next = again or not others[1] or now - tonumber(waited) <= others[1][1]
      local record, counter = read_fence(fence)
      -- A plain id, such as an empty GUID, may be an application's value unless another key shows a shared lease.
      local is_ours = again or limit > 0 or all[2] or is_shared_id(string.match(record or '', RECORD_LEASE))
        or noted_master(lock)
      if is_ours and is_next and (limit == 0 or served > 0) then
        all[again or #all + 1] = {lease, now + ttl, quota, mixes}
        note_alive(lock, write(lock, all, now, mixes and stored_limit or limit))
        if known then queues.write(wait_queue, others) end
        local tokens = limit > 0 and served or record and 0 or 1
        local proposed = tokens > 0 and first + tokens - 1 or 0
        counter = lease_verbs().raise(fence, counter, tokens, proposed, record or text, retention)
        notify_next(lock, wait_queue, now, ticket, channel)
        return {JOINED, quota, first_token(record) or counter - tokens + 1, counter},
          serves_all and counter == tonumber(last), limit > 0 and counter - tokens + 1
      end
    end
    local reply, has_no_queue = queue(
      lock, fence, wait_queue, limit, quotas, ticket, waited, channel, lease, ttl, first, last, text, retention, old,
      old_left, old_epoch, ...)
    if not now and shares and reply ~= true and reply[1] == HELD_BY_OTHER and might_join(lock, limit, permits) then
      return {'NOPERM this user may not run TIME, which readers and permits of several processes need; allow +time'}
    end
    if reply ~= true or not shares then return reply end
    local others_wait = now and not has_no_queue and notify_next(lock, wait_queue, now, ticket, channel)
    if now then note_alive(lock, ttl, has_no_queue) end
    -- A single read lease is stored as its id, which place() has written. Without TIME, so is a semaphore lease.
    if limit == 0 then return true end
    local quota, _, serves_all = largest_quota(quotas, limit, {}, 1, others_wait)
    if now then write(lock, {{lease, now + ttl, quota, mixes}}, now, limit) end
    return {HAS_PERMITS, 0, quota, tonumber(last)}, serves_all
  end

  -- Extends a shared lease like extend() in renewals.lua, and reports whether other processes are waiting. Guarantees:
  -- it changes no other service's lease, and it grants no further permit beyond the limit. A lost lease is restored
  -- only beside leases with the same first token. Outside a grace period, it is not restored beside another lease of
  -- its own service, which may be its successor.
  -- A second result of true says that the lease has its last quota, and the very tokens up to last.
  -- quotas: those that this service wants, or 0 to keep its current one.
  -- in_use: in a grace period, the permits that its holders have; otherwise 0. They are restored even beyond the
  --   limit, because the surplus belongs to leases whose release Redis has lost.
  -- shortens: 1 if the TTL replaces a longer one, provided that the lease still has its former id.
  -- holders_limit: the fixed limit of its holders, -1 if they have none, or 0 if that is unknown.
  function verbs.extend(
      lock, fence, wait_queue, lease, ttl, last, text, retention, more, longest, if_missing, old, is_reclaim,
      is_granted, former, most_left, ticket, channel, limit, quotas, in_use, shortens, holders_limit)
    local now, all, stored_limit = read_shares(lock)
    local limit, asks_mixed = read_limit(limit)
    in_use, holders_limit = tonumber(in_use), tonumber(holders_limit)
    local permits = first_quota(quotas)
    local rejoins = if_missing ~= REFUSE and if_missing ~= PUT_BACK_ALONE
    if if_missing == PUT_BACK_ALONE then if_missing = PUT_BACK end
    local own = find(all, lease)
    if not own and former ~= '' then
      own = find(all, former)
      -- A single read lease is stored as its id, so extend() in renewals.lua checks it.
      local is_listed = own and (all[2] or stored_limit > 0)
      if is_listed and tonumber(ttl) > CHECK_ONLY_TTL and all[own][2] - now > tonumber(most_left) then
        return {HELD_BY_OTHER, all[own][2] - now, 0}
      end
    end
    shortens = shortens == '1' and own and all[own][1] == former
    if not own and if_missing == PUT_BACK and verbs.drop_ended(lock, fence, text, old) then all = nil end
    local reply
    if all and all[1] and (all[2] or not own or stored_limit > 0) then
      local record, counter = read_fence(fence)
      local is_fixed_by_others = is_fixed(all, own)
      if stored_limit > 0 and holders_limit > 0 and not is_fixed_by_others then stored_limit = holders_limit end
      local mixes = stored_limit > 0 and holders_limit ~= stored_limit and (holders_limit ~= 0 or own and all[own][4])
      if limit == 0 or not (asks_mixed or (mixes and not is_fixed_by_others)) then
        limit = limit > 0 and math.min(limit, stored_limit) or stored_limit
      end
      local fits = stored_limit == 0 or in_use > 0
        or (not own and permits > 0 and permits_taken(all) + permits <= limit and not find_renamed(all, lease))
      if not own and is_reclaim == '0' and has_lease_of_service(all, lease, old) then fits = false end
      if not own and (not rejoins or first_token(record) ~= first_token(text) or not fits) then
        return {HELD_BY_OTHER, redis.call('PTTL', lock), counter}
      end
      counter = lease_verbs().raise(fence, counter, more, last, record or text, retention)
      local others_wait = stored_limit > 0 and queues.live_entries(wait_queue, now, ticket)[1]
      local serves_all = false
      if tonumber(ttl) > CHECK_ONLY_TTL then
        -- Without an entry, Redis has lost this lease, and other services have restored theirs already.
        own = own or #all + 1
        local before = all[own] or {lease, 0, 0}
        local quota, served
        quota, served, serves_all = largest_quota(quotas, limit, all, own, others_wait)
        local has = permits == 0 and before[3] or served > 0 and quota or math.min(before[3], permits)
        has = math.max(has, in_use)
        local promised = (shortens or before[2] - now > tonumber(longest)) and 0 or before[2]
        all[own] = {lease, math.max(promised, now + ttl), has, mixes}
        note_alive(lock, write(lock, all, now, stored_limit))
        if has < before[3] then notify_next(lock, wait_queue, now, ticket, channel) end
      end
      if stored_limit > 0 then
        -- Beyond its limit, the service must return released permits, as it does when other processes wait.
        local must_return = others_wait or (all[2] and permits_taken(all) > limit)
        return {HAS_PERMITS, must_return and 1 or 0, all[own] and all[own][3] or 0, counter},
          serves_all and counter == tonumber(last)
      end
      reply = true
    else
      reply = lease_verbs().extend(
        lock, fence, lease, ttl, last, text, retention, more, longest, if_missing, old, is_reclaim, is_granted, former,
        most_left)
      if shortens and reply == true then redis.call('PEXPIRE', lock, ttl) end
      if tonumber(ttl) > CHECK_ONLY_TTL and (reply == true or reply[1] == PLACED_AGAIN) then note_alive(lock) end
      -- A semaphore lease that Redis had lost is back as a plain id, and needs its permits.
      if limit > 0 and now and type(reply) == 'table' and reply[1] == PLACED_AGAIN then
        permits = math.max(permits, in_use)
        write(lock, {{lease, now + ttl, permits, holders_limit < 0}}, now, holders_limit > 0 and holders_limit or limit)
        return {HAS_PERMITS, PERMITS_PLACED_AGAIN, permits, (select(2, read_fence(fence)))}
      end
      -- Without TIME, a semaphore lease is stored as its id, and has all permits.
      if permits > 0 and not now and reply == true then
        local _, counter = read_fence(fence)
        return {HAS_PERMITS, 0, (largest_quota(quotas, limit, {}, 1)), counter}, counter == tonumber(last)
      end
    end
    if reply == true and now and queues.live_entries(wait_queue, now, ticket)[1] then return {OTHERS_WAIT, 0, 0} end
    return reply
  end

  -- Removes a shared lease. The lock passes to the wait queue only with the last one.
  -- most_left: as in remove(), or ALL_LEASES to remove the other leases too.
  function verbs.pass_on(lock, wait_queue, lease, most_left, channel)
    local held, now, all, stored_limit = redis.pcall('GET', lock)
    if held ~= lease then now, all, stored_limit = read_shares(lock) end
    local own = find(all, lease)
    if not own or not all[2] or most_left == ALL_LEASES then
      -- read_shares() has stored a last reader as its id.
      local value = own and (all[2] or stored_limit > 0) and held or lease
      local reply = pass_on(lock, wait_queue, value, most_left == ALL_LEASES and ANY or most_left, channel)
      if (reply == true or reply[1] == OTHERS_WAIT) and noted_master(lock) then redis.pcall('DEL', master_key(lock)) end
      return reply
    end
    if most_left ~= ANY and all[own][2] - now > tonumber(most_left) then
      return {HELD_BY_OTHER, all[own][2] - now, 0}
    end
    table.remove(all, own)
    write(lock, all, now, stored_limit)
    notify_next(lock, wait_queue, now, '', channel)
    return true
  end

  return verbs
end
