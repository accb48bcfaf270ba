using System.Data.Common;
using LockActors.Client;

namespace LockActors.Samples.Guide;

/// <summary>Resources that reject a write whose fencing token is lower than one that they have seen.</summary>
internal static class Fencing
{
    /// <summary>Checks the token and writes in one SQL statement. Returns false for a stale lock holder.</summary>
    public static async Task<bool> WriteSqlAsync(
        DbConnection connection, string id, string state, FencingToken token, CancellationToken cancellationToken)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = "UPDATE orders SET state = @state, token = @token WHERE id = @id AND token <= @token";
        Add(command, "@id", id);
        Add(command, "@state", state);
        Add(command, "@token", token.Value);
        return await command.ExecuteNonQueryAsync(cancellationToken) == 1;
    }

    /// <summary>Puts the token into the name of a file or blob. Readers use the name with the highest token, so they
    /// ignore what a stale lock holder writes.</summary>
    public static string BlobName(string name, FencingToken token) => $"{name}.{token.Value:D19}";

    /// <summary>Lets an earlier holder write after its successor. Returns true if that write was rejected.</summary>
    public static async Task<bool> ShowAsync(ILockClient locks)
    {
        var resource = new Resource();
        FencingToken late;
        await using (var first = await locks.AcquireAsync("fenced"))
        {
            late = first.FencingToken;
        }

        await using var second = await locks.AcquireAsync("fenced");
        return resource.TryWrite("new", second.FencingToken) && !resource.TryWrite("late", late);
    }

    private static void Add(DbCommand command, string name, object value)
    {
        var parameter = command.CreateParameter();
        (parameter.ParameterName, parameter.Value) = (name, value);
        command.Parameters.Add(parameter);
    }

    private sealed class Resource
    {
        private readonly Lock _gate = new();
        private FencingToken _seen;

        public string Value { get; private set; } = "";

        public bool TryWrite(string value, FencingToken token)
        {
            lock (_gate)
            {
                if (token < _seen)
                {
                    return false;
                }

                (_seen, Value) = (token, value);
                return true;
            }
        }
    }
}
