using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;

namespace LockActors.Grains;

/// <summary>Warns at startup of each duration in settings whose hours are read as days.</summary>
internal sealed class MisreadDurationWarning(IEnumerable<IConfigurationSection> durations, ILoggerFactory logs)
    : IConfigurationValidator
{
    public void ValidateConfiguration()
    {
        var log = logs.CreateLogger("LockActors.Grains");
        foreach (var setting in durations)
        {
            if (DurationText.WarningFor(setting.Path, setting.Value ?? "") is { } warning)
            {
                log.DurationMisread(warning);
            }
        }
    }
}
