namespace LockActors.CallerSilo;

/// <summary>How a <see cref="LockCall"/> ended for its caller, and after what time.</summary>
[GenerateSerializer]
public sealed record CallResult(LockOutcome Outcome, TimeSpan Waited);
