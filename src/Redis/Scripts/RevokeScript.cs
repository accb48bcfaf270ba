namespace LockActors.Redis.Scripts;

/// <summary>The revocation of a lease, which its holder must not be able to restore.</summary>
internal static class RevokeScript
{
    /// <summary>Removes a lease together with all that share its lock, and leaves a fencing counter that is above its
    /// first token and describes no lease. A renewal then finds that the lease has ended, and did not expire early. It
    /// may be repeated on a server that has lost the revoke, and leaves later leases alone.</summary>
    public static readonly LeaseVerb Revoke = LineScripts.PassOn with { Name = nameof(Revoke), Letter = 'Z' };

    public const string Verb =
        """
        -- first: the lease's first token, which all leases that share the lock have; channel: empty without a queue.
        local function revoke(lock, fence, line, lease, first, retention, channel)
          local known, top = read_fence(fence)
          local held, reply = redis.pcall('GET', lock)
          local is_described = lease_verbs().first_token(known) == tonumber(first)
          local is_shared = string.sub(lease, 21) == '000000000000'
          if channel == '' then
            reply = remove(lock, nil, lease, '-1', '-1', '0')
          elseif not is_shared then
            reply = pass_on(lock, line, lease, '-1', channel)
          else
            -- The holders may be other ones by now.
            local any = is_described and type(held) == 'string' and string.match(held, '%x+000000000000')
            reply = reader_verbs().pass_on(lock, line, any or lease, 'all', channel)
          end
          if reply == true or reply[1] == 7 or is_described or (not held and top <= tonumber(first)) then
            top = math.max(top, tonumber(first)) + 1
            redis.call('SET', fence, string.format('%.0f', top), 'PX', lasting(fence, retention))
          end
          return reply
        end
        """ + "\n";
}
