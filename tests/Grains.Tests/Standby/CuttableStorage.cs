using Orleans.Storage;

namespace LockActors.Grains.Tests;

/// <summary>One silo's connection to a grain storage, which a test can cut.</summary>
internal sealed class CuttableStorage(IGrainStorage inner, Func<bool> isCut) : IGrainStorage
{
    private IGrainStorage Connected => isCut() ? throw new IOException("The connection is cut.") : inner;

    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        Connected.ReadStateAsync(stateName, grainId, grainState);

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        Connected.WriteStateAsync(stateName, grainId, grainState);

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        Connected.ClearStateAsync(stateName, grainId, grainState);
}
