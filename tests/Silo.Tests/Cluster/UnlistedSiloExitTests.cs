using LockActors.Silo.Cluster;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Silo.Tests;

/// <summary>What a server does when the membership table no longer lists it.</summary>
public sealed class UnlistedSiloExitTests
{
    [Fact]
    public void Server_ThatIsMissed_LogsFirstAndEndsAtTheSecondCheck()
    {
        List<string> ends = [];
        using var log = new LogLines(LogLevel.Critical);
        var exit = new UnlistedSiloExit(ends.Add, log);

        exit.OnMissing(1);
        exit.OnUnreadable(new IOException("down"));
        Assert.Single(log.All);
        Assert.Empty(ends);

        exit.OnMissing(2);
        Assert.Contains("does not list", Assert.Single(ends));
    }
}
