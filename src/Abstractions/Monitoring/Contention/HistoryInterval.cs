namespace LockActors.Monitoring;

/// <summary>One interval of a silo's contention history, on its way to another silo.</summary>
/// <param name="Families">The totals of each family, with one point each.</param>
internal sealed record HistoryInterval(DateTimeOffset Start, IReadOnlyList<FamilyContention> Families);
