using LockActors.Grains;
using Orleans.Storage;

namespace LockActors.Simulation.Swarm;

/// <summary>The <see cref="RowTable"/> as the grain storage of one silo.</summary>
internal sealed class RowConnection(RowTable table, StoreLink link) : IGrainStorage
{
    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        if (await CallAsync(() => table.Read(link.Node, grainId)) is { } found)
        {
            grainState.State = (T)(object)found.Row.Copy();
            grainState.ETag = found.ETag;
            grainState.RecordExists = true;
        }
    }

    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var (row, expected) = (((LeaseRow)(object)grainState.State!).Copy(), grainState.ETag);
        grainState.ETag = await CallAsync(() => table.Write(link.Node, grainId, row, expected))
            ?? throw new InconsistentStateException("The row has another version.");
        grainState.RecordExists = true;
    }

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        throw new NotSupportedException();

    private async Task<T> CallAsync<T>(Func<T> call) =>
        await link.CallAsync(() => (IsAnswered: true, Result: call())) is (true, var result)
            ? result
            : throw new IOException("the database does not answer");
}
