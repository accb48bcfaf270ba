namespace LockActors.Redis;

/// <summary>The holder journal of a shared lease on one master.</summary>
/// <param name="Early">By how much it expires before its lease. A copy keeps that, because it shows that an earlier
/// release has extended the lease without recording its holders.</param>
internal sealed record JournalReading(string Text, long Version, TimeSpan Early);
