using LockActors.Actors;
using LockActors.Client.Http;
using LockActors.Server.Tests;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Client.Tests.Http;

/// <summary>The gate of an HTTP client that batches its acquires.</summary>
public class HttpGateTests : AcquireGateSuite
{
    protected virtual HttpLockOptions Options => PatientHttp.Options;

    protected override async Task WithServiceAsync(Func<ILockService, Task> test)
    {
        using var local = new LocalLockService(time: Clock);
        var delayed = Interposed.Before(local, (method, arguments) => method == nameof(ILockService.AcquireAsync)
            ? new ValueTask<AcquireReply>(AcquireAsync((LockKey)arguments[0]!, (LockRequest)arguments[1]!))
            : null);
        await using var server = await RunningServer.StartAsync(
            delayed, services: services => services.AddSingleton<TimeProvider>(Clock));
        using var service = new HttpLockService(server.Address, Options, Clock);
        await test(service);

        async Task<AcquireReply> AcquireAsync(LockKey key, LockRequest request)
        {
            await HoldBackAsync(key.Value);
            return await local.AcquireAsync(key, request);
        }
    }
}
