using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A standby has answered a revoke. The grain then resumes, and gets the first attempt of that revoke, or the
/// standby's relay. Neither may affect a caller that has asked since.</summary>
public sealed class LateRevokeTests
{
    private const int MostStoreCalls = 6;

    public static TheoryData<LockMode, bool, bool> Cases
    {
        get
        {
            TheoryData<LockMode, bool, bool> cases = [];
            foreach (var mode in Enum.GetValues<LockMode>())
            {
                foreach (var recordsHolders in new[] { true, false })
                {
                    cases.Add(mode, recordsHolders, true);
                    cases.Add(mode, recordsHolders, false);
                }
            }

            return cases;
        }
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Revoke_AfterANewGrantAtTheStandby_LeavesItsHolder(LockMode mode, bool recordsHolders, bool isRelayed)
    {
        var revoked = new RevokedLock(mode, recordsHolders);
        var next = revoked.Run(revoked.Standby, revoked.AskAgain).To(2, AnswerKind.Granted);

        revoked.Run(revoked.Grain, rig => revoked.RevokeAgain(rig, isRelayed));
        revoked.Run(revoked.Standby, rig => revoked.RevokeAgain(rig, isRelayed));

        Assert.True(next.Token > revoked.Token);
        revoked.Run(revoked.Standby, rig => rig.Renew(next.Lease)).Only(AnswerKind.Renewed);
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Revoke_DuringAnAcquireAtTheGrain_DoesNotEndIt(LockMode mode, bool recordsHolders, bool isRelayed)
    {
        for (var storeCalls = 0; storeCalls <= MostStoreCalls; storeCalls++)
        {
            var revoked = new RevokedLock(mode, recordsHolders);
            var grain = revoked.Grain;
            List<Answer> answers = [.. revoked.AskAgain(grain)];
            for (var left = storeCalls; left > 0 && grain.Effect.Verb != StoreVerb.None; left--)
            {
                answers.AddRange(grain.AnswerFrom(revoked.Key.Store));
            }

            answers.AddRange(revoked.Run(grain, rig => revoked.RevokeAgain(rig, isRelayed)));

            // Without a journal, a grain may take the missing lease for a loss, and wait until it would have expired.
            while (!answers.Exists(static answer => answer.Request == Some.Request(2)))
            {
                revoked.Key.Now = TimeMath.Later(revoked.Key.Now, grain.Deadline);
                answers.AddRange(revoked.Run(grain, static rig => rig.Expire()));
            }

            var next = answers.ToArray().To(2, AnswerKind.Granted);
            Assert.True(next.Token > revoked.Token);
            revoked.Run(grain, rig => rig.Renew(next.Lease)).Only(AnswerKind.Renewed);
        }
    }

    /// <summary>A lock that the grain has granted, and that the standby has revoked a second later.</summary>
    private sealed class RevokedLock
    {
        private readonly LockMode _mode;

        public RevokedLock(LockMode mode, bool recordsHolders)
        {
            _mode = mode;
            Grain = Key.Start(recordsHolders);
            Standby = Key.Start(recordsHolders);
            Token = Run(Grain, rig => Ask(rig, 1, mode)).Only(AnswerKind.Granted).Token;
            Grain.Now = Key.Now += TimeSpan.FromSeconds(1);
            Run(Standby, rig => rig.Revoke(Token)).Only(AnswerKind.Revoked);
        }

        public Activations Key { get; } = new();

        public Rig Grain { get; }

        public Rig Standby { get; }

        public FencingToken Token { get; }

        public Answer[] Run(Rig at, Func<Rig, Answer[]> command) => Key.Run(at, command);

        /// <summary>Another caller asks in a mode that could share the revoked lease, if there is one.</summary>
        public Answer[] AskAgain(Rig at) => Ask(at, 2, _mode == LockMode.Upgradeable ? LockMode.Shared : _mode);

        public Answer[] RevokeAgain(Rig at, bool isRelayed) => isRelayed ? at.RepeatRevoke(Token) : at.Revoke(Token);

        private static Answer[] Ask(Rig at, int request, LockMode mode) =>
            at.Acquire(request, wait: 60, mode: mode, limit: mode == LockMode.Semaphore ? 2 : 0);
    }
}
