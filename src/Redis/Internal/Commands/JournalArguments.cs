using LockActors.Engine;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Adds a <see cref="HolderJournal"/> to a command, as the arguments of <c>write</c> in <c>journals.lua</c>.
/// </summary>
internal static class JournalArguments
{
    public const int Count = 9;

    private const int ServiceDigits = 8;
    private const int GroupDigits = 16;

    /// <summary>Adds the latest write of the effect's journal, if it has one.</summary>
    public static LeaseCommand WithJournalOf(this LeaseCommand command, in StoreEffect effect)
    {
        if (effect.Journal is not { } journal)
        {
            return command;
        }

        var lease = effect.Lease.Reveal();
        return command with
        {
            Journal = journal,
            JournalValues =
            [
                lease,
                lease[..(command.Places ? ServiceDigits : GroupDigits)],
                effect.Old.IsNone ? RedisValue.EmptyString : effect.Old.Reveal(),
                journal.FormerVersion,
                journal.FirstVersion,
                journal.Version,
                effect.Batch?.Journal?.Latest[journal.Latest.Length..] ?? RedisValue.EmptyString,
                journal.IsSnapshot ? 1 : 0,
                journal.Latest,
            ],
        };
    }

    /// <summary>The same command with the whole journal, for a master that has missed a write.</summary>
    public static LeaseCommand WithWholeJournal(this LeaseCommand command) =>
        command with { JournalValues = [.. command.JournalValues.AsSpan(..^2), 1, command.Journal!.ToText()] };
}
