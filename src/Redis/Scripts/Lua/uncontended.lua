-- The fast path for the two most frequent calls: the first lease of a key, and a release that no process waits for. A
-- command costs Redis more than its keys do, so such calls at the start of a batch share one MGET and one DEL.
--
-- It sets served[i] for each call that it completes, and returns if that is all of them. It only ever succeeds: in any
-- other case, including an error from Redis, it leaves the keys unchanged and the call to its verb. It serves only the
-- first call of each lock, so the calls of a lock keep their order.

local served = {}
do
  -- A new lease (F) reads its high-water mark and its fence. Arguments: lease, ttl, token, fence record, retention,
  -- mark.
  -- A release (N) reads its lock and its wait queue. Arguments: lease, most_left, channel.
  local letters, names, starts, at = string.match(ARGV[1], '^[FN]*'), {}, {}, 4
  for i = 1, #letters do
    local is_placing = string.sub(letters, i, i) == 'F'
    names[2 * i - 1], names[2 * i] = is_placing and ARGV[at + 5] or KEYS[2 * i - 1], KEYS[2 * i]
    starts[i], at = at, at + (is_placing and 6 or 3)
  end
  local values = names[1] and redis.pcall('MGET', unpack(names))
  local count, seen, released, releases = 0, {}, {}, {}
  for i = 1, values and #values / 2 or 0 do
    local lock, companion, value, start = KEYS[2 * i - 1], KEYS[2 * i], values[2 * i - 1], starts[i]
    local lease = ARGV[start]
    if not seen[lock] and not values[2 * i] then
      if string.sub(letters, i, i) == 'N' then
        local is_exclusive = string.sub(lease, 21) ~= '000000000000'
        if value == lease and is_exclusive and ARGV[start + 1] == '-1' then
          released[#released + 1], releases[#releases + 1] = lock, i
        end
      elseif (tonumber(value or 0) or math.huge) < tonumber(ARGV[start + 2]) then
        local placed = redis.pcall('SET', lock, lease, 'NX', 'PX', ARGV[start + 1])
        if placed and not placed.err then
          -- NX, because MGET reports a key of another type as missing.
          local counted = redis.pcall('SET', companion, ARGV[start + 3], 'NX', 'PX', ARGV[start + 4])
          if counted and not counted.err then
            served[i], count = true, count + 1
          else
            redis.pcall('DEL', lock)
          end
        end
      end
    end
    seen[lock] = true
  end
  if released[1] and type(redis.pcall('DEL', unpack(released))) == 'number' then
    for _, i in ipairs(releases) do served[i] = true end
    count = count + #releases
  end
  if count == #ARGV[1] then return true end
end
