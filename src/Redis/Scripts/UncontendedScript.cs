namespace LockActors.Redis.Scripts;

/// <summary>The part of <see cref="LeaseScripts.Leases"/> that serves the two most frequent calls with fewer commands:
/// the first lease of a key, and a release that no process waits for. A command costs Redis more than its keys do, so
/// the calls at the start of a batch share one <c>MGET</c> and one <c>DEL</c>.</summary>
/// <remarks>It only ever succeeds. In any other case, also if Redis refuses a command, it leaves the keys as they were
/// and the call to its verb. It serves only the first call of each lock, so the calls of a lock keep their
/// order.</remarks>
internal static class UncontendedScript
{
    /// <summary>Sets <c>served[i]</c> for each call that is done, and returns if all are.</summary>
    public const string Serve =
        """
        local served = {}
        do
          -- A placing (F) reads its mark and its fence. Arguments: lease, ttl, token, fence text, retention, mark.
          -- A release (N) reads its lock and its line. Arguments: lease, most_left, channel.
          local letters, names, starts, at = string.match(ARGV[1], '^[FN]*'), {}, {}, 4
          for i = 1, #letters do
            local is_placing = string.sub(letters, i, i) == 'F'
            names[2 * i - 1], names[2 * i] = is_placing and ARGV[at + 5] or KEYS[2 * i - 1], KEYS[2 * i]
            starts[i], at = at, at + (is_placing and 6 or 3)
          end
          local values = names[1] and redis.pcall('MGET', unpack(names))
          local count, seen, released, releases = 0, {}, {}, {}
          for i = 1, values and #values / 2 or 0 do
            local lock, beside, value, start = KEYS[2 * i - 1], KEYS[2 * i], values[2 * i - 1], starts[i]
            local lease = ARGV[start]
            if not seen[lock] and not values[2 * i] then
              if string.sub(letters, i, i) == 'N' then
                local is_exclusive = string.sub(lease, 21) ~= '000000000000'
                if value == lease and is_exclusive and ARGV[start + 1] == '-1' then
                  released[#released + 1], releases[#releases + 1] = lock, i
                end
              elseif (tonumber(value or 0) or math.huge) < tonumber(ARGV[start + 2]) then
                local placed = redis.pcall('SET', lock, lease, 'NX', 'PX', ARGV[start + 1])
                if placed and not placed.err then
                  -- NX, because MGET reports a key of another type as missing.
                  local counted = redis.pcall('SET', beside, ARGV[start + 3], 'NX', 'PX', ARGV[start + 4])
                  if counted and not counted.err then
                    served[i], count = true, count + 1
                  else
                    redis.pcall('DEL', lock)
                  end
                end
              end
            end
            seen[lock] = true
          end
          if released[1] and type(redis.pcall('DEL', unpack(released))) == 'number' then
            for _, i in ipairs(releases) do served[i] = true end
            count = count + #releases
          end
          if count == #ARGV[1] then return true end
        end
        """ + "\n";
}
