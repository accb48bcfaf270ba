namespace LockActors.Grains;

/// <summary>The settings of one silo. The grain's key is the silo's address; place it there with a placement hint.
/// </summary>
[Alias("LockActors.ISiloSettingsGrain")]
internal interface ISiloSettingsGrain : IGrainWithStringKey
{
    /// <summary>See <see cref="ClusterWideSettings.Of"/>; null if the grain is not on the silo that it is named after.
    /// </summary>
    [Alias("Get")]
    ValueTask<Dictionary<string, string>?> GetAsync();
}
