-- Revokes a lease on an operator's request.

-- Removes a lease and all that share its lock. Guarantees: it leaves a fencing counter that is above the lease's first
-- token and does not describe it, so its holder cannot restore it. It may be repeated on a server that has lost the
-- revoke, and leaves later leases alone.
-- first: the lease's first token, which all leases that share the lock have.
-- channel: empty if there is no wait queue.
local function revoke(lock, fence, wait_queue, lease, first, retention, channel)
  local known, counter = read_fence(fence)
  local held, reply = redis.pcall('GET', lock)
  local is_described = lease_verbs().first_token(known) == tonumber(first)
  local is_shared = string.sub(lease, SHARED_SUFFIX_AT) == 'SHARED_SUFFIX'
  if channel == '' then
    -- A master of a quorum may have missed the rename of a shared lease, which keeps the first 16 digits of its id.
    local renamed = is_shared and is_described and type(held) == 'string'
      and string.match(held, '^' .. string.sub(lease, 1, 16) .. '%x+SHARED_SUFFIX$')
    reply = remove(lock, nil, renamed or lease, ANY, ANY, ANY_EPOCH)
  elseif not is_shared then
    reply = pass_on(lock, wait_queue, lease, ANY, channel)
  else
    -- The shared leases may be different ones by now.
    local any = is_described and type(held) == 'string' and string.match(held, '%x+SHARED_SUFFIX')
    reply = shared_verbs().pass_on(lock, wait_queue, any or lease, ALL_LEASES, channel)
  end
  if reply == true or reply[1] == OTHERS_WAIT or is_described or (not held and counter <= tonumber(first)) then
    counter = math.max(counter, tonumber(first)) + 1
    redis.call('SET', fence, string.format('%.0f', counter), 'PX', fence_ttl(fence, retention))
  elseif counter <= tonumber(first) then
    -- A renewal could write the revoked lease once the lock's present value has expired. The record still describes an
    -- earlier lease, which would otherwise look like a third-party lock that no catch-up may replace.
    lease_verbs().raise(fence, counter, 0, first + 1, known or '', retention)
  end
  return reply
end
