-- Runs a script of the product on the keys and the clock of a simulated server (see LuaHost.cs). The real Redis only
-- interprets it: the commands below work on a table, so a script neither sees real time nor leaves a key behind.
--
-- ARGV: the time in milliseconds; the text of INFO; the number of keys; the name, value and expiry (or 0) of each key;
-- and then the arguments of the script.
-- Returns 1 and the script's reply, or 0 and its error; the name, value (or nil) and expiry of each changed key; and
-- the channel and the text of each published message.

local now, info, first_argument = tonumber(ARGV[1]), ARGV[2], 4 + 3 * ARGV[3]
local values, expiries, changed, messages = {}, {}, {}, {}
for at = 4, first_argument - 1, 3 do values[ARGV[at]], expiries[ARGV[at]] = ARGV[at + 1], tonumber(ARGV[at + 2]) end

local function integer(text)
  if not string.find(text, '^%-?%d+$') then error('ERR value is not an integer or out of range', 0) end
  return tonumber(text)
end

local function write(key, value, expiry)
  values[key], expiries[key] = value, expiry
  changed[#changed + 1] = {key, value or false, expiry or 0}
end

local commands = {}
function commands.INFO() return info end
function commands.TIME() return {string.format('%.0f', math.floor(now / 1000)), tostring(now % 1000 * 1000)} end
function commands.GET(key) return values[key] or false end
function commands.PTTL(key) return not values[key] and -2 or expiries[key] == 0 and -1 or expiries[key] - now end

function commands.MGET(...)
  local found = {}
  for at, key in ipairs({...}) do found[at] = values[key] or false end
  return found
end

function commands.GETRANGE(key, first, last)
  local function index(offset) return offset < 0 and offset or offset + 1 end
  return string.sub(values[key] or '', index(integer(first)), index(integer(last)))
end

function commands.SET(key, value, ...)
  local options, expiry, is_allowed, at = {...}, 0, true, 1
  while options[at] do
    local option = options[at]
    if option == 'NX' or option == 'XX' then
      is_allowed, at = (values[key] ~= nil) == (option == 'XX'), at + 1
    elseif option == 'PX' or option == 'PXAT' then
      local time = integer(options[at + 1])
      if time <= 0 then error("ERR invalid expire time in 'set' command", 0) end
      expiry, at = option == 'PX' and now + time or time, at + 2
    else
      error('ERR syntax error', 0)
    end
  end
  if not is_allowed then return false end
  write(key, value, expiry)
  return {ok = 'OK'}
end

function commands.APPEND(key, text)
  write(key, (values[key] or '') .. text, expiries[key] or 0)
  return #values[key]
end

function commands.DEL(...)
  local count = 0
  for _, key in ipairs({...}) do
    if values[key] then
      write(key)
      count = count + 1
    end
  end
  return count
end

function commands.PEXPIRE(key, ttl)
  if integer(ttl) <= 0 then return commands.DEL(key) end
  if not values[key] then return 0 end
  write(key, values[key], now + ttl)
  return 1
end

function commands.PUBLISH(channel, text)
  messages[#messages + 1] = {channel, text}
  return 1
end

local function call(name, ...)
  local arguments = {...}
  for at = 1, select('#', ...) do
    local kind = type(arguments[at])
    if kind == 'number' then
      arguments[at] = string.format('%.17g', arguments[at])
    elseif kind ~= 'string' then
      error('ERR Lua redis lib command arguments must be strings or integers', 0)
    end
  end
  if not commands[name] then error('ERR Unknown Redis command called from script', 0) end
  return commands[name](unpack(arguments))
end

local redis = {call = call, acl_check_cmd = function() return true end}
function redis.pcall(...)
  local has_run, reply = pcall(call, ...)
  if has_run then return reply end
  return {err = reply}
end

local ARGV = {unpack(ARGV, first_argument)}
local has_run, reply = pcall(function()
SCRIPT
end)
return {has_run and 1 or 0, type(reply) == 'table' and reply.err or reply or false, changed, messages}
