using System.Collections.Concurrent;
using Orleans.Serialization;
using Orleans.Storage;

namespace LockActors.TestingHost;

/// <summary>One silo's view of in-memory grain storage that outlives every silo. Orleans' own memory storage keeps its
/// rows in grains, which lose them with their silo.</summary>
internal sealed class ClusterMemoryStorage(
    ConcurrentDictionary<(string State, GrainId Grain), ClusterMemoryStorage.Row> rows,
    Serializer serializer) : IGrainStorage
{
    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var row = rows.GetValueOrDefault((stateName, grainId));
        grainState.ETag = row?.ETag;
        grainState.RecordExists = row is not null;
        if (row is not null)
        {
            grainState.State = serializer.Deserialize<T>(row.State);
        }

        return Task.CompletedTask;
    }

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var key = (stateName, grainId);
        var next = new Row(serializer.SerializeToArray(grainState.State), Guid.NewGuid().ToString());
        var isWritten = rows.TryGetValue(key, out var row)
            ? row.ETag == grainState.ETag && rows.TryUpdate(key, next, row)
            : grainState.ETag is null && rows.TryAdd(key, next);
        if (!isWritten)
        {
            return Task.FromException(new InconsistentStateException($"Another silo has written {grainId}."));
        }

        grainState.ETag = next.ETag;
        grainState.RecordExists = true;
        return Task.CompletedTask;
    }

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        throw new NotSupportedException("A lease row holds the fencing counter of its lock, and is never deleted.");

    internal sealed record Row(byte[] State, string ETag);
}
