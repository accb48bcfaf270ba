namespace LockActors.TestKit.Histories;

/// <summary>A call that broke a rule.</summary>
public sealed record Finding(Rule Rule, Call Call, string Text)
{
    /// <summary>When it showed.</summary>
    public TimeSpan At => Rule == Rule.NoFailure && Call.IsGrant ? Call.Until : Call.From;

    public override string ToString() => $"{Rule}, key {Call.Key}: {Call} {Text}";
}
