-- Releases a lease that other instances may have seen.

-- Removes a lease like pass_on(). Guarantees: if another instance counts the lease as held, the fencing counter rises
-- by one, which shows that instance that the lease did not expire early. The record then no longer describes the lease,
-- so no renewal can restore it.
-- unshared: the lease's epoch if no other instance counts it as held.
-- channel: empty if there is no wait queue.
local function release(lock, fence, wait_queue, lease, unshared, channel)
  local known, counter = read_fence(fence)
  if counter > 0 and is_claimed(known, unshared) and redis.pcall('GET', lock) == lease then
    redis.call('SET', fence, string.format('%.0f', counter + 1), 'PX', math.max(1, redis.call('PTTL', fence)))
  end
  if channel == '' then return remove(lock, nil, lease, ANY, ANY, ANY_EPOCH) end
  return pass_on(lock, wait_queue, lease, ANY, channel)
end
