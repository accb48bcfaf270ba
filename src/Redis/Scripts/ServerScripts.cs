namespace LockActors.Redis.Scripts;

/// <summary>The scripts that ask a Redis about itself.</summary>
internal static class ServerScripts
{
    /// <summary>Reads the server's marker, and writes a new one if the server is not the one that it names.
    /// <c>KEYS</c>: see <see cref="RedisKeys.Serving"/>. <c>ARGV</c>: the marker that the client read last, or empty; a
    /// random id; the client's clock in milliseconds. Answers the marker, the milliseconds since the grace period
    /// began, the server's uptime in milliseconds or -1, 1 if it can detect a failover, and 1 if it has or lately
    /// had a replica; <c>{error}</c> on a replica.</summary>
    /// <remarks>The marker is <c>ID SINCE</c>: the server's run id, or the random one where it reports none, and when
    /// the grace period began. A server without a marker may be a new installation, so the period counts from its
    /// start. The first client that knew an earlier server begins it anew, since holders may have been unable to reach
    /// this one until now.</remarks>
    public static readonly RedisScript Serving = new(
        """
        local info, time = tostring(redis.pcall('INFO', 'server')), redis.pcall('TIME')
        local roles = tostring(redis.pcall('INFO', 'replication'))
        if string.find(roles, 'role:slave') then return {'READONLY'} end
        local now = time.err and tonumber(ARGV[3]) or time[1] * 1000 + math.floor(time[2] / 1000)
        local seconds = tonumber(string.match(info, 'uptime_in_seconds:(%d+)') or '')
        local run = string.match(info, 'run_id:(%w+)')
        local marker = redis.call('GET', KEYS[1])
        local known, since = string.match(marker or '', '^(%w+) (%d+)$')
        local id = run or known or ARGV[2]
        -- Each promotion changes this id, also that of a server which was the master before.
        local followed = string.match(roles, 'master_replid2:0*([1-9a-f]%x*)')
        local took_over = followed and followed ~= redis.call('GET', KEYS[2])
        local knew_another = ARGV[1] ~= '' and ARGV[1] ~= marker
        if known ~= id or took_over or (knew_another and redis.call('GET', KEYS[3]) ~= marker) then
          local has_changed = marker or took_over or knew_another
          since = string.format('%.0f', has_changed and now or seconds and math.max(0, now - seconds * 1000) or 0)
          marker = id .. ' ' .. since
          redis.call('SET', KEYS[1], marker)
          if took_over then redis.call('SET', KEYS[2], followed) end
          if has_changed then redis.call('SET', KEYS[3], marker) end
        end
        -- The clocks of two clients are not compared.
        local elapsed = time.err and knew_another and 0 or now - since
        -- The backlog stays while a replica is cut off, which is when it misses leases.
        local has_replica = string.find(roles, 'repl_backlog_active:1') or string.find(roles, 'connected_slaves:[1-9]')
        return {marker, elapsed, seconds and seconds * 1000 or -1, run and 1 or 0, has_replica and 1 or 0}
        """);

    /// <summary>Writes <c>ARGV[1]</c> to <c>KEYS[1]</c>. Answers the value that it replaced, or empty.</summary>
    public static readonly RedisScript Exchange = new(
        """
        local before = redis.call('GET', KEYS[1])
        redis.call('SET', KEYS[1], ARGV[1])
        return before or ''
        """);

    /// <summary>ARGV: a section of <c>INFO</c>. Answers its text.</summary>
    public static readonly RedisScript Info = new("return redis.call('INFO', ARGV[1])");
}
