namespace LockActors.Redis.Scripts;

/// <summary>The frame of <see cref="LeaseScripts.Leases"/>: it compares the server's marker first, and runs one verb
/// after another in the end.</summary>
internal static class BatchScript
{
    /// <summary>The reply if the marker is another one.</summary>
    public const string ServerChanged = "changed";

    public const string CompareMarker =
        """
        -- A marker that the script may not read stops nothing, unless a cluster has it on another shard.
        if #ARGV > 3 and ARGV[2] ~= '' then
          local expected = ARGV[3]
          if string.sub(expected, 1, 1) == '+' then
            -- A promoted replica has a copy of the marker, which begins with the run id of its old master.
            expected = string.sub(expected, 2)
            local run = string.match(tostring(redis.pcall('INFO', 'server')), 'run_id:(%w+)')
            if run and run ~= string.match(expected, '^%w+') then return 'changed' end
          end
          local marker = redis.pcall('GET', ARGV[2])
          local is_known = type(marker) ~= 'table' or string.find(tostring(marker.err), 'non local key')
          if marker ~= expected and is_known then return 'changed' end
        end
        """ + "\n";

    public const string Run =
        """
        local replies
        local key, first = 1, 4
        for i = 1, #ARGV[1] do
          local letter = string.sub(ARGV[1], i, i)
          local verb, keys, values
          if letter == 'F' then verb, keys, values = place_new, 2, 6
          elseif letter == 'N' then
            local is_shared = string.sub(ARGV[first], 21) == '000000000000'
            verb, keys, values = is_shared and reader_verbs().pass_on or pass_on, 2, 3
          elseif letter == 'M' then verb, keys, values = release, 3, 3
          elseif letter == 'P' then verb, keys, values = place, 2, 11
          elseif letter == 'R' then verb, keys, values = remove, 2, 4
          elseif letter == 'E' then verb, keys, values = lease_verbs().extend, 2, 11
          elseif letter == 'O' then verb, keys, values = lease_verbs().remove_overlong, 2, 2
          elseif letter == 'L' then verb, keys, values = lease_verbs().load, 2, 0
          elseif letter == 'Q' then verb, keys, values = ARGV[first] == '-1' and queue or reader_verbs().queue, 3, 16
          elseif letter == 'V' then verb, keys, values = line_verbs().await, 3, 13
          elseif letter == 'K' then verb, keys, values = reader_verbs().extend, 3, 15
          elseif letter == 'W' then verb, keys, values = line_verbs().recall, 2, 3
          elseif letter == 'X' then verb, keys, values = line_verbs().leave, 2, 2
          elseif letter == 'Z' then verb, keys, values = revoke, 3, 4
          end
          local last, ran, reply = first + values - 1
          if served[i] then
            ran, reply = true, true
          elseif keys == 2 then
            ran, reply = pcall(verb, KEYS[key], KEYS[key + 1], unpack(ARGV, first, last))
          else
            ran, reply = pcall(verb, KEYS[key], KEYS[key + 1], KEYS[key + 2], unpack(ARGV, first, last))
          end
          if not ran then reply = {type(reply) == 'table' and reply.err or reply} end
          if reply ~= true and not replies then
            replies = {}
            for done = 1, i - 1 do replies[done] = true end
          end
          if replies then replies[i] = reply end
          key, first = key + keys, last + 1
        end
        return replies or true
        """;
}
