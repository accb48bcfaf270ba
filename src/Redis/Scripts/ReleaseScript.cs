namespace LockActors.Redis.Scripts;

/// <summary>The release of a lease that other instances may have seen.</summary>
internal static class ReleaseScript
{
    /// <summary>Removes a lease like <see cref="LineScripts.PassOn"/>. If another instance counts it as held, its
    /// fencing counter rises by one, which tells that instance that the lease did not expire early. The counter no
    /// longer describes the lease, so no renewal can put it back.</summary>
    public static readonly LeaseVerb Release = LineScripts.PassOn with { Letter = 'M' };

    public const string Verb =
        """
        -- unshared: the lease's epoch if no other instance counts it as held; channel: empty without a wait queue.
        local function release(lock, fence, line, lease, unshared, channel)
          local known, top = read_fence(fence)
          if top > 0 and is_taken_over(known, unshared) and redis.pcall('GET', lock) == lease then
            redis.call('SET', fence, string.format('%.0f', top + 1), 'PX', math.max(1, redis.call('PTTL', fence)))
          end
          if channel == '' then return remove(lock, nil, lease, '-1', '-1', '0') end
          return pass_on(lock, line, lease, '-1', channel)
        end
        """ + "\n";
}
