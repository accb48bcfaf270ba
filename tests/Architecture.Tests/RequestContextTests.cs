namespace LockActors.Architecture.Tests;

/// <summary>No further operation is disguised as another grain call with a request context entry.</summary>
public sealed class RequestContextTests
{
    private const string Advice =
        "Add a method to an internal grain interface instead; see 'Add a grain operation' in docs/ARCHITECTURE.md.";

    /// <summary>The eight operations that travel in the request context. Never add to this list.</summary>
    private static readonly string[] Encodings =
    [
        "src/Contracts/Calls/CallerSummaryEncoding.cs",
        "src/Contracts/Calls/ConfirmEncoding.cs",
        "src/Contracts/Calls/ContentionEncoding.cs",
        "src/Contracts/Calls/LetExpireEncoding.cs",
        "src/Contracts/Calls/ResumeEncoding.cs",
        "src/Contracts/Calls/ServedElsewhereEncoding.cs",
        "src/Contracts/Calls/StoreCheckEncoding.cs",
        "src/Contracts/Calls/TimedOutCancelEncoding.cs",
    ];

    /// <summary>The fallback of <c>TakeHistoryAsync</c>, the copy of an application's entries, and the caller of a
    /// relayed call.</summary>
    private static readonly string[] OtherReaders =
    [
        "src/Contracts/Compatibility/HistoryHandOverEncoding.cs",
        "src/Contracts/OrleansInternals/ContextEntries.cs",
        "src/Grains/Standby/StandbyCallFilter.cs",
    ];

    private static readonly string[] Reads = ["RequestContext.Get(", "RequestContext.Entries", "RequestContext.Keys"];

    [Fact]
    public void Encodings_AreTheEightKnownOnes() => Assert.Equal(
        Encodings,
        Repository.SourceFiles.Where(static file => file.IsUnder("src/Contracts/Calls"))
            .Select(static file => file.Path)
            .Where(static path => path.EndsWith("Encoding.cs", StringComparison.Ordinal)));

    /// <summary>A disguise under another name must still read its entry.</summary>
    [Fact]
    public void RequestContext_IsReadOnlyByTheKnownFiles() =>
        Report.None(UnknownReaders(Repository.SourceFiles), Advice);

    [Fact]
    public void UnknownReaders_OfANinthOperation_NamesItsFile() => Report.Some(
        UnknownReaders([new("src/Grains/Pin.cs", "class Pin { object? Current => RequestContext.Get(Entry); }")]),
        "src/Grains/Pin.cs");

    private static IEnumerable<string> UnknownReaders(IEnumerable<SourceFile> files) => files
        .Where(static file => file.IsUnder("src") && ReadsContext(file.Text))
        .Select(static file => file.Path)
        .Except([.. Encodings, .. OtherReaders]);

    private static bool ReadsContext(string code) =>
        Array.Exists(Reads, read => code.Contains(read, StringComparison.Ordinal));
}
