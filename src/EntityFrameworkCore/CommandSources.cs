using Microsoft.EntityFrameworkCore.Diagnostics;

namespace LockActors.EntityFrameworkCore;

/// <summary>Classifies the commands of a context.</summary>
internal static class CommandSources
{
    public static bool MayWrite(this CommandSource source) =>
        source is not (CommandSource.LinqQuery or CommandSource.ValueGenerator);
}
