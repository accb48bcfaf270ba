-- The usual outcomes of the most frequent calls: a free lock is granted, and a lock that no process waits for is
-- released. Each function returns true if it has completed its call. In any other case, including an error from Redis,
-- it leaves the keys as they were, and the call to its verb.

local try, sub = redis.pcall, string.sub

-- The usual outcome of place_new(). It writes first and undoes that if the token is too low, which saves a read.
local function try_place(lock, fence, lease, ttl, first, text, retention, mark)
  local placed = try('SET', lock, lease, 'NX', 'PX', ttl)
  if not placed or placed.err then return false end
  local left = try('PTTL', fence)
  if left == -2 then
    local highest = try('GET', mark)
    local is_above = not highest or type(highest) == 'table' or (tonumber(highest) or math.huge) < tonumber(first)
    if is_above and not try('SET', fence, text, 'PX', retention).err then return true end
  elseif type(left) == 'number' and left > 0 then
    -- A fence is never shortened. A Redis older than 6.2 refuses the GET.
    local before = try('SET', fence, text, 'PX', left - retention > 0 and left or retention, 'GET')
    if type(before) == 'string' then
      -- Numbers with equally many digits compare as texts, which is faster than parsing them.
      if sub(before, #first + 1, #first + 1) == RECORD_SEPARATOR and before < first then return true end
      try('SET', fence, before, 'PX', left)
    elseif not before then
      try('DEL', fence)
    end
  end
  try('DEL', lock)
  return false
end

-- The usual outcome of pass_on(), and with a fence that of release().
local function try_release(lease, lock, wait_queue, fence, unshared)
  -- A shared lease also has the keys of shared-leases.lua and journals.lua.
  local is_shared = sub(lease, SHARED_SUFFIX_AT) == 'SHARED_SUFFIX'
  local master = is_shared and not fence and '{' .. lock .. '}:master'
  local values = (fence or master) and try('MGET', lock, wait_queue, fence or master) or try('MGET', lock, wait_queue)
  if values[1] ~= lease or values[2] then return false end
  if fence then
    -- An instance that has claimed the lease has added a token to it.
    local last, first = string.match(values[3] or '', RECORD_LAST_AND_FIRST)
    if not last or (last == first and 1 or last - first + 1) - unshared ~= 0 then return false end
  end
  if try('DEL', lock) ~= 1 then return false end
  -- Any value but a replication id is an application's.
  if master and values[3] and #values[3] == 40 and not string.find(values[3], '%X') then try('DEL', master) end
  if is_shared then try('DEL', '{' .. lock .. '}:holders:' .. sub(lease, 1, 16)) end
  return true
end
