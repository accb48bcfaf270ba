namespace LockActors.Monitoring;

/// <summary>Groups holders by the start of their names: the grain <c>restock/lamp</c> is in <c>restock</c>, the process
/// <c>billing@node-7/4242</c> in <c>billing</c>, and <c>worker-3</c> in <c>worker</c>.</summary>
internal static class HolderGroup
{
    public const string Other = HolderContention.OtherHolders;
    public const string Unknown = "(no known holder)";
    public const string Unnamed = "(unnamed)";

    private const int MaxLength = 64;

    public static ReadOnlySpan<char> Of(HolderName holder)
    {
        if (holder.IsNone)
        {
            return Unnamed;
        }

        var name = holder.Value.AsSpan();
        var group = name.IndexOfAny('/', ':', '@') is > 0 and var end
            ? name[..end]
            : IdRecognizer.BeforeId(name) is [.. var stem, '-' or '_' or '.' or ' ' or '#'] ? stem
            : name.TrimEnd("0123456789");
        return KeyFamily.Truncate(group.IsEmpty ? name : group, MaxLength);
    }
}
