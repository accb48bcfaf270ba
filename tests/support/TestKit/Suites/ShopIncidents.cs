using System.Diagnostics;

namespace LockActors.TestKit;

/// <summary>Twenty minutes of a shop on a simulated clock. In minute 2, an import holds <c>stock/lamp</c> while one
/// order waits and 20 time out after 3 s. In minute 6, each order holds its own key for 2 s longer.</summary>
public static class ShopIncidents
{
    public const string Trace = "4bf92f3577b34da6a3ce929d0e0e4736";

    public static async Task RunAsync(ILockService service, SimClock clock, string importer = "restock/lamp")
    {
        var start = clock.Now;
        var orders = 0;
        GoTo(minute: 2);
        LockGrant import;
        using (StartTrace())
        {
            import = (await AskAsync("stock/lamp", importer)).Grant!;
        }

        var patient = AskAsync("stock/lamp", "order/0");
        var impatient = Enumerable.Range(1, 20).Select(order => AskAsync("stock/lamp", $"order/{order}", 3)).ToList();
        clock.Advance(3);
        await Task.WhenAll(impatient).Soon();
        await HoldAsync(import, 57);
        await HoldAsync((await patient.Soon()).Grant!, 0);
        for (var minute = 4; minute < 10; minute++)
        {
            GoTo(minute);
            for (var i = 0; i < 10; i++, orders++)
            {
                await HoldAsync((await AskAsync($"orders/{orders}", $"order/{orders}")).Grant!, minute == 6 ? 2.5 : .5);
            }
        }

        GoTo(minute: 20);

        void GoTo(int minute) => clock.Advance(start + TimeSpan.FromMinutes(minute) - clock.Now);

        Task<AcquireReply> AskAsync(string key, string holder, double wait = 300) => service
            .AcquireAsync(key, Some.LockRequest(1, wait, ttl: 300, holder: holder) with { Id = RequestId.New() })
            .AsTask();

        async Task HoldAsync(LockGrant grant, double seconds)
        {
            clock.Advance(seconds);
            await service.ReleaseAsync(grant.Key, grant.LeaseId);
        }
    }

    /// <summary>Starts a recorded activity of <see cref="Trace"/>.</summary>
    public static Activity StartTrace() => new Activity("import").SetParentId(
        ActivityTraceId.CreateFromString(Trace), ActivitySpanId.CreateRandom(), ActivityTraceFlags.Recorded).Start();
}
