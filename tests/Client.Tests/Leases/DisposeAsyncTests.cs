using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>The cases of <see cref="DisposeTests"/> with <see cref="LockClient.DisposeAsync"/>.</summary>
public sealed class DisposeAsyncTests : DisposeTests
{
    protected override Task DisposeOfAsync(LockClient client) => client.DisposeAsync().AsTask().Soon();
}
