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

-- For each verb that removes or replaces a lease, the offsets of the arguments with its id and its epoch.
local ended_lease_at, ended_epoch_at = {ENDED_LEASE_POSITIONS}, {ENDED_EPOCH_POSITIONS}

-- Runs the verb of a letter, whose keys and arguments begin at the given indexes. Returns its reply, and the numbers of
-- its keys and arguments. After the arguments of a letter in lower case come those of a holder journal.
-- YOUNG_MASTER_LETTER has three arguments: the letter that it stands for, and those of on_young_master().
return function(letter, key, first)
  local verb, keys, values, role, marks_ttl
  if letter == YOUNG_MASTER_LETTER then
    first, letter, role, marks_ttl = first + YOUNG_MASTER_ARGUMENTS, unpack(ARGV, first, first + 2)
  end
  local upper = string.upper(letter)
  local has_journal = upper ~= letter
  letter = upper
  if letter == PLACE_NEW.LETTER then verb, keys, values = place_new, PLACE_NEW.ARITY
  elseif letter == PASS_ON.LETTER then
    local is_shared = string.sub(PASS_ON.lease(first), SHARED_SUFFIX_AT) == 'SHARED_SUFFIX'
    verb, keys, values = is_shared and shared_verbs().pass_on or pass_on, PASS_ON.ARITY
  elseif letter == RELEASE.LETTER then verb, keys, values = release, RELEASE.ARITY
  elseif letter == PLACE.LETTER then verb, keys, values = place, PLACE.ARITY
  elseif letter == REMOVE.LETTER then verb, keys, values = remove, REMOVE.ARITY
  elseif letter == EXTEND.LETTER then verb, keys, values = lease_verbs().extend, EXTEND.ARITY
  elseif letter == REMOVE_OVERLONG.LETTER then verb, keys, values = lease_verbs().remove_overlong, REMOVE_OVERLONG.ARITY
  elseif letter == LOAD.LETTER then verb, keys, values = lease_verbs().load, LOAD.ARITY
  elseif letter == QUEUE.LETTER then
    verb, keys, values = QUEUE.limit(first) == NOT_SHARED and queue or shared_verbs().queue, QUEUE.ARITY
  elseif letter == AWAIT.LETTER then verb, keys, values = queue_verbs().await, AWAIT.ARITY
  elseif letter == EXTEND_SHARED.LETTER then verb, keys, values = shared_verbs().extend, EXTEND_SHARED.ARITY
  elseif letter == RECALL.LETTER then verb, keys, values = queue_verbs().recall, RECALL.ARITY
  elseif letter == LEAVE.LETTER then verb, keys, values = queue_verbs().leave, LEAVE.ARITY
  elseif letter == REVOKE.LETTER then verb, keys, values = revoke, REVOKE.ARITY
  elseif letter == DEMAND.LETTER then verb, keys, values = demand, DEMAND.ARITY
  elseif letter == REPAIR.LETTER then verb, keys, values = repair, REPAIR.ARITY
  end
  local last = first + values - 1
  if has_journal then verb, values = with_journal(verb, last + 1), values + JOURNAL_ARGUMENTS end
  if role then verb, values = on_young_master(verb, role, marks_ttl, first), values + YOUNG_MASTER_ARGUMENTS end
  local reply = run(verb, key, keys, first, last)
  -- A full Redis refuses a SET only if it is a script's first write. A held lock must still be renewed and released,
  -- so those verbs run again after a write that changes nothing.
  if reply ~= true and #reply == 1 and string.find(reply[1], 'OOM')
      and string.find(LETTERS_THAT_RUN_WHEN_FULL, letter) then
    local left = redis.call('PTTL', KEYS[key])
    if left > 0 and redis.pcall('PEXPIRE', KEYS[key], left) == 1 then reply = run(verb, key, keys, first, last) end
  end
  local ended = ended_lease_at[letter] and ARGV[first + ended_lease_at[letter]]
  local names_holds = ended_epoch_at[letter] and string.find(ARGV[first + ended_epoch_at[letter]], ' ')
  if names_holds or (ended and string.sub(ended, SHARED_SUFFIX_AT) == 'SHARED_SUFFIX') then
    journal_verbs().drop(KEYS[key], ended)
  end
  return reply, keys, values
end
