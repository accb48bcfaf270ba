-- Releases a lease that other instances may have seen.

-- Removes a lease like pass_on(). Guarantees: if another instance counts the lease as held, the fencing counter rises
-- by one, which shows that instance that the lease did not expire early. The record then no longer describes the lease,
-- so no renewal can restore it.
-- unshared: the lease's epoch if no other instance counts it as held.
-- channel: empty if there is no wait queue.
-- epoch, most_left: as for remove().
local function release(lock, fence, wait_queue, lease, unshared, channel, epoch, most_left)
  local known, counter = read_fence(fence)
  local is_held = redis.pcall('GET', lock) == lease
  local is_extended = most_left ~= ANY and redis.call('PTTL', lock) > tonumber(most_left)
  if is_held and (is_extended or is_claimed(lock, lease, known, epoch)) then
    return {HELD_BY_OTHER, redis.call('PTTL', lock), 0}
  end
  if is_held and counter > 0 and (epoch_of(known) or tonumber(unshared)) ~= tonumber(unshared) then
    redis.call('SET', fence, string.format('%.0f', counter + 1), 'PX', math.max(1, redis.call('PTTL', fence)))
  end
  if channel == '' then return remove(lock, nil, lease, ANY, ANY, ANY_EPOCH) end
  return pass_on(lock, wait_queue, lease, ANY, channel)
end
