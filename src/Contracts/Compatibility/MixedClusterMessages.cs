namespace LockActors.Contracts;

/// <summary>The messages, and parts of messages, that name an earlier release as the possible cause.</summary>
internal static class MixedClusterMessages
{
    public const string NoContentionHistory = "no silo of release 0.7 or later answers";

    /// <summary>The end of <see cref="GrainCallErrors.NoLockGrains"/>.</summary>
    public const string OtherSilosThatNeedGrains =
        "and on every silo that references that package in a release before 0.6";
}
