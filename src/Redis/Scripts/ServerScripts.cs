namespace LockActors.Redis.Scripts;

/// <summary>The scripts that ask a Redis about itself.</summary>
internal static class ServerScripts
{
    /// <summary>Says since when this Redis is the one that serves locks. <c>KEYS</c>: where that stands. Answers the
    /// moment, which another server or another start of this one changes, how long ago it was, and for how long the
    /// server runs, in milliseconds; <c>false</c> where it does not tell its run id; <c>{error}</c> on a
    /// replica.</summary>
    /// <remarks>Where nothing is known of an earlier server, this one has served since its start: a Redis that
    /// restarted empty does not know that it has forgotten leases.</remarks>
    public static readonly RedisScript Serving = new(
        """
        local info, time = redis.pcall('INFO', 'server'), redis.pcall('TIME')
        local run = type(info) == 'string' and string.match(info, 'run_id:(%w+)')
        if not run or time.err then return false end
        local roles = tostring(redis.pcall('INFO', 'replication'))
        if string.find(roles, 'role:slave') then return {'READONLY'} end
        local now = time[1] * 1000 + math.floor(time[2] / 1000)
        local uptime = (tonumber(string.match(info, 'uptime_in_seconds:(%d+)')) or 0) * 1000
        local text = redis.call('GET', KEYS[1])
        local known, since = string.match(text or '', '^(%w+) (%d+)$')
        -- Each promotion changes this id, also that of a server which was the master before.
        local followed = string.match(roles, 'master_replid2:0*([1-9a-f]%x*)')
        local took_over = followed and followed ~= redis.call('GET', KEYS[2])
        if known ~= run or took_over then
          since = string.format('%.0f', (text or took_over) and now or now - uptime)
          redis.pcall('SET', KEYS[1], run .. ' ' .. since)
          if took_over then redis.pcall('SET', KEYS[2], followed) end
        end
        return {since, now - since, uptime}
        """);

    /// <summary>ARGV: a section of <c>INFO</c>. Answers its text.</summary>
    public static readonly RedisScript Info = new("return redis.call('INFO', ARGV[1])");
}
