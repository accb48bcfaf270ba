-- The last part of the lease script: runs the calls of a batch in order, each on its own lock. ARGV[1] has one letter
-- for each call (see LeaseVerbs.cs). It returns true if every call did, and otherwise the list of their replies.
--
-- Creating the functions of the verbs costs as much as several commands, so load_verbs() runs only on demand.

local KEYS, ARGV = KEYS, ARGV
local letters, key, at = ARGV[1], 1, 4
local dispatch, replies
for i = 1, #letters do
  local letter = sub(letters, i, i)
  local reply, keys, values = true
  if letter == PLACE_NEW.LETTER and try_place(KEYS[key], KEYS[key + 1], PLACE_NEW.ARGUMENTS(at)) then
    keys, values = PLACE_NEW.ARITY
  elseif letter == PASS_ON.LETTER and PASS_ON.most_left(at) == ANY
      and try_release(PASS_ON.lease(at), KEYS[key], KEYS[key + 1]) then
    keys, values = PASS_ON.ARITY
  elseif letter == RELEASE.LETTER and RELEASE.most_left(at) == ANY
      and (RELEASE.epoch(at) == ANY_EPOCH or RELEASE.epoch(at) == RELEASE.unshared(at))
      and try_release(RELEASE.lease(at), KEYS[key], KEYS[key + 2], KEYS[key + 1], RELEASE.unshared(at)) then
    keys, values = RELEASE.ARITY
  else
    dispatch = dispatch or load_verbs()
    reply, keys, values = dispatch(letter, key, at)
  end
  if reply ~= true and not replies then
    replies = {}
    for done = 1, i - 1 do replies[done] = true end
  end
  if replies then replies[i] = reply end
  key, at = key + keys, at + values
end
return replies or true
