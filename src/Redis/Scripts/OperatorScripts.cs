namespace LockActors.Redis.Scripts;

/// <summary>The scripts that serve operators. <c>KEYS</c>: a lock, its fencing counter and its wait queue.</summary>
internal static class OperatorScripts
{
    /// <summary>Reads a lock, and changes nothing. Returns the lock's value, its time left
    /// and the counter's text, then the wait queue and the server's time in milliseconds. A key of another type has the
    /// value <c>?</c>, and a long value of a third-party client is cut off.</summary>
    public static readonly RedisScript Inspect = new(
        """
        local function text_of(key)
          local value = redis.pcall('GET', key)
          return type(value) == 'string' and value or ''
        end

        local value = redis.pcall('GET', KEYS[1])
        if type(value) == 'table' or value == '' then
          value = '?'
        elseif value and not string.find(value, '^readers:') and not string.find(value, '^permits%d+:') then
          value = string.sub(value, 1, 128)
        end
        local time = redis.pcall('TIME')
        local now = time.err and 0 or time[1] * 1000 + math.floor(time[2] / 1000)
        return {{value or '', redis.call('PTTL', KEYS[1]), text_of(KEYS[2])}, text_of(KEYS[3]), now}
        """);

    /// <summary>Deletes the lock's key if it is a string that LockActors did not write. Returns <c>true</c> if it did,
    /// and otherwise 0.</summary>
    public static readonly RedisScript DeleteThirdParty = new(
        """
        local value, counter = redis.pcall('GET', KEYS[1]), redis.pcall('GET', KEYS[2])
        if type(value) ~= 'string' then return 0 end
        local is_described = type(counter) == 'string' and string.match(counter, '^%d+|%d+|(%x+)|') == value
        local is_shared = string.find(value, '^readers:') or string.find(value, '^permits%d+:')
          or (#value == 32 and string.find(value, '^%x+000000000000$'))
        if is_described or is_shared or string.find(value, '^turn:') then return 0 end
        redis.call('DEL', KEYS[1])
        return true
        """);
}
