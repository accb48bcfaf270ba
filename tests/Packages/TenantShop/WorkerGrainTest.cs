using LockActors;
using LockActors.Contracts;
using LockActors.TestingHost;
using Moq;
using NSubstitute;

namespace Shop;

/// <summary>A unit test of a grain, without a cluster, once for each mocking library.</summary>
public static class WorkerGrainTest
{
    public static async Task RunAsync()
    {
        await RunAsync("NSubstitute", locks =>
        {
            var grains = Substitute.For<IGrainFactory>();
            grains.GetGrain<ILockGrain>(Arg.Any<string>()).Returns(call => locks.GetGrain(call.ArgAt<string>(0)));
            return grains;
        });
        await RunAsync("Moq", locks =>
        {
            var grains = new Mock<IGrainFactory>();
            grains.Setup(factory => factory.GetGrain<ILockGrain>(It.IsAny<string>(), null))
                .Returns((string key, string? _) => locks.GetGrain(key));
            return grains.Object;
        });
    }

    private static async Task RunAsync(string library, Func<FakeLocks, IGrainFactory> mock)
    {
        using var locks = new FakeLocks();
        var worker = new WorkerGrain(mock(locks));
        var key = $"invoices/{library}";

        await worker.WorkAsync(key);
        if (locks.Handles.Count != 1 || await locks.IsHeldAsync(key))
        {
            throw new InvalidOperationException("The grain must take its lock once, and release it.");
        }

        locks.Refuse(key);
        try
        {
            await worker.WorkAsync(key);
        }
        catch (LockTimeoutException)
        {
            Counts.Add($"unit tests passed with {library}");
        }
    }
}
