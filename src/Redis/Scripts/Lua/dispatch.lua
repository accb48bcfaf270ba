-- The end of load_verbs(), which begins with moving-slots.lua (see LeaseScripts.cs).

-- A Redis error in a verb becomes the reply {error}, and does not stop the other calls of the batch.
local function run(verb, key, keys, first, last)
  local ran, reply
  if keys == 2 then
    ran, reply = pcall(verb, KEYS[key], KEYS[key + 1], unpack(ARGV, first, last))
  else
    ran, reply = pcall(verb, KEYS[key], KEYS[key + 1], KEYS[key + 2], unpack(ARGV, first, last))
  end
  if ran then return reply end
  return {type(reply) == 'table' and reply.err or reply}
end

-- Lets a verb also write the holder journal whose arguments begin at an index.
local function with_journal(verb, first)
  return function(...) return journal_verbs().write(first, verb, ...) end
end

-- For each verb that removes or replaces a lease, the offset of the argument with its id.
local ended_lease_at = {R = 0, N = 0, Z = 0, P = 6, Q = 11}

-- Runs the verb of a letter, whose keys and arguments begin at the given indexes. Returns its reply, and the numbers of
-- its keys and arguments. After the arguments of a letter in lower case come those of a holder journal.
-- The letter Y has three arguments: the letter that it stands for, and those of on_young_master().
return function(letter, key, first)
  local verb, keys, values, role, marks_ttl
  if letter == 'Y' then first, letter, role, marks_ttl = first + 3, unpack(ARGV, first, first + 2) end
  local upper = string.upper(letter)
  local has_journal = upper ~= letter
  letter = upper
  if letter == 'F' then verb, keys, values = place_new, PLACE_NEW_ARITY
  elseif letter == 'N' then
    local is_shared = string.sub(ARGV[first], 21) == '000000000000'
    verb, keys, values = is_shared and shared_verbs().pass_on or pass_on, PASS_ON_ARITY
  elseif letter == 'M' then verb, keys, values = release, RELEASE_ARITY
  elseif letter == 'P' then verb, keys, values = place, 2, 11
  elseif letter == 'R' then verb, keys, values = remove, 2, 4
  elseif letter == 'E' then verb, keys, values = lease_verbs().extend, 2, 11
  elseif letter == 'O' then verb, keys, values = lease_verbs().remove_overlong, 2, 2
  elseif letter == 'L' then verb, keys, values = lease_verbs().load, 2, 0
  elseif letter == 'Q' then verb, keys, values = ARGV[first] == '-1' and queue or shared_verbs().queue, 3, 16
  elseif letter == 'V' then verb, keys, values = queue_verbs().await, 3, 13
  elseif letter == 'K' then verb, keys, values = shared_verbs().extend, 3, 18
  elseif letter == 'W' then verb, keys, values = queue_verbs().recall, 2, 3
  elseif letter == 'X' then verb, keys, values = queue_verbs().leave, 2, 2
  elseif letter == 'Z' then verb, keys, values = revoke, 3, 4
  elseif letter == 'D' then verb, keys, values = demand, 2, 2
  elseif letter == 'C' then verb, keys, values = repair, 2, 9
  end
  local last = first + values - 1
  if has_journal then verb, values = with_journal(verb, last + 1), values + 8 end
  if role then verb, values = on_young_master(verb, role, marks_ttl, first), values + 3 end
  local reply = run(verb, key, keys, first, last)
  -- A full Redis refuses a SET only if it is a script's first write. A held lock must still be renewed and released,
  -- so those verbs run again after a write that changes nothing.
  if reply ~= true and #reply == 1 and string.find(reply[1], 'OOM') and string.find('EKNMZX', letter) then
    local left = redis.call('PTTL', KEYS[key])
    if left > 0 and redis.pcall('PEXPIRE', KEYS[key], left) == 1 then reply = run(verb, key, keys, first, last) end
  end
  local ended = ended_lease_at[letter] and ARGV[first + ended_lease_at[letter]]
  if ended and string.sub(ended, 21) == '000000000000' then journal_verbs().drop(KEYS[key], ended) end
  return reply, keys, values
end
