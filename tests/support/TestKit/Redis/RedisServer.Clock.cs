using System.Diagnostics;
using System.Globalization;

namespace LockActors.TestKit;

public sealed partial class RedisServer
{
    private static readonly string? FakeTime = (OperatingSystem.IsLinux() ? Directory.GetDirectories("/usr/lib") : [])
        .Concat(["/usr/lib", "/usr/lib64"])
        .Select(static folder => $"{folder}/faketime/libfaketime.so.1").FirstOrDefault(File.Exists);

    /// <summary>Why <see cref="RedisServerOptions.HasOwnClock"/> cannot be used; null when it can.</summary>
    public static string? WhyNoOwnClock => FakeTime is null ? "libfaketime is not installed" : null;

    /// <summary>How far its wall clock is ahead of the machine's. It stays so over restarts.</summary>
    public int SecondsAhead { get; private set; }

    private string ClockFile => Path.Combine(_folder, "clock");

    /// <summary>Steps the wall clock of a server that has its own, and sees that it did.</summary>
    public async Task StepClockAsync(int seconds)
    {
        SecondsAhead += seconds;
        WriteClock();
        var before = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        var told = long.Parse(await AskAsync("EVAL \"return redis.call('TIME')[1]\" 0"), CultureInfo.InvariantCulture);
        Xunit.Assert.InRange(told - SecondsAhead, before - 1, DateTimeOffset.UtcNow.ToUnixTimeSeconds());
    }

    private ProcessStartInfo WithClock(ProcessStartInfo start)
    {
        if (_options.HasOwnClock)
        {
            WriteClock();

            // With libc's allocator: jemalloc reads the clock while libfaketime starts, and both hang.
            var library = FakeTime ?? throw new InvalidOperationException(WhyNoOwnClock);
            start.Environment["LD_PRELOAD"] = $"{library} libc.so.6";
            start.Environment["FAKETIME_TIMESTAMP_FILE"] = ClockFile;
            start.Environment["FAKETIME_NO_CACHE"] = "1";
            start.Environment["FAKETIME_DONT_FAKE_MONOTONIC"] = "1";
        }

        return start;
    }

    private void WriteClock()
    {
        File.WriteAllText($"{ClockFile}.new", SecondsAhead.ToString("+0;-0", CultureInfo.InvariantCulture));
        File.Move($"{ClockFile}.new", ClockFile, overwrite: true);
    }

    /// <summary>libfaketime leaves these behind when its process is killed.</summary>
    private void RemoveClock(Process process)
    {
        if (_options.HasOwnClock)
        {
            File.Delete($"/dev/shm/faketime_shm_{process.Id}");
            File.Delete($"/dev/shm/sem.faketime_sem_{process.Id}");
        }
    }
}
