-- The wait queue of a lock: the processes that wait for it, in the order of their oldest waiters. A release reserves
-- the lock for the first of them for 300 ms.
--
-- The queue's value is 'SINCE TICKET UNTIL;...', in milliseconds on this Redis's clock. A process that stops polling
-- drops out at UNTIL. A reservation is the value 'turn:TICKET' in the lock's key. The queue only orders processes:
-- exclusion rests on place() alone. A message on the ticket's channel announces a reservation, but it is only a hint,
-- because waiting processes also poll.
--
-- Without the right to run TIME there is no queue, and without PUBLISH there are no messages.

local queue_module

local function queue_verbs()
  if queue_module then return queue_module end
  local verbs = {}
  queue_module = verbs

  -- The server's time in milliseconds, or false if TIME is forbidden.
  local function now_ms()
    local time = redis.pcall('TIME')
    return not time.err and time[1] * 1000 + math.floor(time[2] / 1000)
  end

  -- The queues whose name live_entries() has found to be an application's key. Their processes only poll.
  local is_foreign, entry_pattern = {}, '%d+ %w+ ' .. string.rep('%d', 13) .. '+;?'

  -- Returns the unexpired entries of other processes as {since, ticket, expiry}, and whether the queue exists.
  local function live_entries(wait_queue, now, own_ticket)
    local all, text = {}, redis.pcall('GET', wait_queue)
    is_foreign[wait_queue] = text and (is_third_party(text) or string.gsub(text, entry_pattern, '') ~= '')
    if not text or is_foreign[wait_queue] then return all, false end
    for since, ticket, expiry in string.gmatch(text, '(%d+) (%w+) (%d+)') do
      if tonumber(expiry) > now and ticket ~= own_ticket then
        all[#all + 1] = {tonumber(since), ticket, tonumber(expiry)}
      end
    end
    return all, true
  end

  -- Stores the entries, or deletes the queue if there are none.
  local function write(wait_queue, all)
    if is_foreign[wait_queue] then return end
    if #all == 0 then redis.call('DEL', wait_queue) return end
    local parts = {}
    for i, entry in ipairs(all) do parts[i] = string.format('%.0f %s %.0f', unpack(entry)) end
    redis.call('SET', wait_queue, table.concat(parts, ';'), 'PX', 1500)
  end

  -- Inserts an entry in order of arrival. A full queue takes none, so that process only polls.
  local function enter(all, now, since, ticket)
    if #all >= 64 then return end
    local at = 1
    while all[at] and all[at][1] <= since do at = at + 1 end
    table.insert(all, at, {since, ticket, now + 1500})
  end

  -- Frees the lock, reserves it for the first entry and notifies that process. One reservation in 16 is skipped, so
  -- that third-party clients get a chance.
  local function reserve_for_next(lock, wait_queue, all, now, channel)
    local first = all[1]
    if is_foreign[wait_queue] then redis.call('DEL', lock) return end
    if not first then redis.call('DEL', lock, wait_queue) return end
    if now % 16 == 0 then
      redis.call('DEL', lock)
    else
      table.remove(all, 1)
      redis.call('SET', lock, 'turn:' .. first[2], 'PX', 300)
    end
    write(wait_queue, all)
    redis.pcall('PUBLISH', channel .. first[2], lock)
  end

  -- Writes a lease if the lock is reserved for this process, or no other process has waited longer. Otherwise it enters
  -- the queue, and reserves a free lock for the first entry. Guarantees: it writes a lease only through place().
  -- waited: how long the request has waited in milliseconds, or NO_WAIT for a try-acquire, which comes last and
  --   never enters the queue.
  function verbs.queue(
      lock, fence, wait_queue, ticket, waited, channel, lease, ttl, first, last, text, retention, old, old_left,
      old_epoch, ...)
    local held, now = redis.pcall('GET', lock), now_ms()
    local is_reserved = held == 'turn:' .. ticket
    if is_reserved then old, old_left, old_epoch = held, ANY, ANY_EPOCH end
    if not now then
      return place(lock, fence, lease, ttl, first, last, text, retention, old, old_left, old_epoch, ...)
    end
    local since = now - tonumber(waited)
    local others, known = live_entries(wait_queue, now, ticket)
    if is_reserved or held == lease or not others[1] or since <= others[1][1] then
      local reply = place(lock, fence, lease, ttl, first, last, text, retention, old, old_left, old_epoch, ...)
      if reply == true and known then write(wait_queue, others) end
      if reply ~= true and reply[1] == HELD_BY_OTHER and waited ~= NO_WAIT then
        enter(others, now, since, ticket)
        write(wait_queue, others)
      end
      return reply
    end
    if waited ~= NO_WAIT then enter(others, now, since, ticket) end
    local is_mine = held == old and not is_third_party(held)
      and (old_left == ANY or redis.call('PTTL', lock) <= tonumber(old_left))
      and not is_claimed(lock, old, redis.call('GET', fence), old_epoch)
    if held and not is_mine then
      write(wait_queue, others)
      return {HELD_BY_OTHER, redis.call('PTTL', lock), 0}
    end
    reserve_for_next(lock, wait_queue, others, now, channel)
    return {HELD_BY_OTHER, 300, 0}
  end

  -- Enters the queue, and checks with extend() that another process's lease still exists.
  function verbs.await(
      lock, fence, wait_queue, lease, ttl, last, text, retention, more, longest, if_missing, old, is_reclaim,
      is_granted, former, most_left, ticket, waited)
    local now = now_ms()
    if now and redis.pcall('GET', lock) ~= 'turn:' .. ticket then
      local others = live_entries(wait_queue, now, ticket)
      enter(others, now, now - tonumber(waited), ticket)
      write(wait_queue, others)
    end
    return lease_verbs().extend(
      lock, fence, lease, ttl, last, text, retention, more, longest, if_missing, old, is_reclaim, is_granted, former,
      most_left)
  end

  -- Removes a lease under the same conditions as remove(), and reserves the lock for the first entry.
  function verbs.pass_on(lock, wait_queue, lease, most_left, channel)
    local now = now_ms()
    if not now or redis.pcall('GET', lock) ~= lease
        or (most_left ~= ANY and redis.call('PTTL', lock) > tonumber(most_left)) then
      return remove(lock, nil, lease, most_left, ANY, ANY_EPOCH)
    end
    local all = live_entries(wait_queue, now, '')
    reserve_for_next(lock, wait_queue, all, now, channel)
    return {OTHERS_WAIT, 0, 0}
  end

  -- Leaves the queue. A reservation for this process passes to the next entry.
  function verbs.leave(lock, wait_queue, ticket, channel)
    local now = now_ms()
    local others, known = live_entries(wait_queue, now or 0, ticket)
    if now and redis.pcall('GET', lock) == 'turn:' .. ticket then
      reserve_for_next(lock, wait_queue, others, now, channel)
    elseif now and known then
      write(wait_queue, others)
    end
    return true
  end

  -- Asks the process that caches a lease to return it. It changes no key.
  function verbs.recall(_, _, channel, address, key)
    redis.pcall('PUBLISH', channel .. address, key)
    return true
  end

  verbs.now_ms, verbs.live_entries, verbs.write = now_ms, live_entries, write
  return verbs
end

-- The entry point for writing a lease through the queue. Most locks have no queue, and do not need the module. A
-- second result of true says so.
local function queue(lock, fence, wait_queue, _, _, ticket, waited, channel, ...)
  if not redis.pcall('GET', wait_queue) then
    local reply = place(lock, fence, ...)
    if reply == true or reply[1] ~= HELD_BY_OTHER then return reply, true end
  end
  return queue_verbs().queue(lock, fence, wait_queue, ticket, waited, channel, ...)
end

-- The entry point for a release, with the same shortcut.
local function pass_on(lock, wait_queue, lease, most_left, channel)
  if not redis.pcall('GET', wait_queue) then return remove(lock, nil, lease, most_left, ANY, ANY_EPOCH) end
  return queue_verbs().pass_on(lock, wait_queue, lease, most_left, channel)
end
