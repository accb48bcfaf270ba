using LockActors.Jobs;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Client.Tests.Jobs;

public sealed class JobOptionTests : JobTestBase
{
    [Fact]
    public async Task Run_BeyondMaxHold_LosesItsLock()
    {
        await using var instance = await StartAsync(
            options: new() { MaxHold = TimeSpan.FromMinutes(1) }, instance: new() { Work = Hang });
        await instance.AtAsync(Night);
        await instance.UntilRunsAsync(1);

        Clock.Advance(120);

        Assert.Equal("lost", await instance.OutcomeAsync());
    }

    [Fact]
    public async Task Run_OfAJobThatNamesAClient_TakesItsLockThere()
    {
        using var otherService = NewDurableService();
        var state = LockState.Free;
        var instance = new JobInstance { Work = async stop => state = (await Service.GetAsync("job", stop)).State };
        await using var services = new ServiceCollection().AddLogging().AddSingleton(instance)
            .AddSingleton<ILockClient>(_ => new LockClient(otherService, time: Clock))
            .AddKeyedSingleton<ILockClient>("named", First)
            .AddLockedJob<JobInstance.Job>("job", "@daily", new() { Client = "named" })
            .BuildServiceProvider();

        await services.GetRequiredService<ILockedJobRunner>().TryRunAsync("job");

        Assert.Equal(LockState.Held, state);
    }
}
