namespace LockActors.Engine;

/// <summary>Whether a holder's grant is confirmed, and the deadline that follows from that. A grant is provisional if
/// its caller may never receive it. It then ends with the confirm window, unless the caller confirms it.</summary>
internal struct GrantState
{
    public bool IsProvisional { readonly get; private set; }

    /// <summary>Whether the journal records the holder only for the confirm window, so that its confirmation must be
    /// written.</summary>
    public bool HasShortRecord { readonly get; set; }

    /// <summary>The call that was answered with the grant. If that answer is lost, the grant becomes provisional. It is
    /// none if no call was open, or once the grant can no longer be shortened.</summary>
    public CallId AnsweredCall { readonly get; private set; }

    /// <summary>The delay of the caller, which lengthens the confirm window.</summary>
    public CallerDelay Delay { readonly get; private set; }

    /// <summary>When the grant expires, so that the lock may be granted to another request.</summary>
    public TimeSpan Deadline { readonly get; private set; }

    /// <summary>What <see cref="Deadline"/> becomes when the grant is confirmed. It is zero until the holder has been
    /// sent a validity.</summary>
    public TimeSpan FullDeadline { readonly get; private set; }

    /// <summary>Whether the grant ends with the confirm window, here or in the journal.</summary>
    public readonly bool AwaitsConfirmation => IsProvisional || HasShortRecord;

    /// <summary>Creates the state of a new grant. Until its validity is set, it expires at the given deadline.
    /// </summary>
    public static GrantState For(Waiter waiter, bool isProvisional, TimeSpan deadline) =>
        new() { IsProvisional = isProvisional, AnsweredCall = waiter.Call, Delay = waiter.Delay, Deadline = deadline };

    /// <summary>Creates the grant of a holder to which another activation has promised a validity.</summary>
    public static GrantState ValidUntil(TimeSpan deadline) => new() { Deadline = deadline, FullDeadline = deadline };

    /// <summary>Creates the grant of a holder of which only the expiry of its lease is known.</summary>
    public static GrantState StoredUntil(TimeSpan deadline) => new() { Deadline = deadline };

    /// <summary>Makes the grant provisional. Its deadline can only become earlier.</summary>
    public void AwaitConfirmation(TimeSpan confirmBy)
    {
        IsProvisional = true;
        Deadline = Earlier(Deadline, confirmBy);
    }

    /// <summary>Gives a provisional grant a new confirm window. Its deadline can only become later.</summary>
    public void RestartConfirmWindow(CallerDelay delay, TimeSpan confirmBy)
    {
        if (IsProvisional)
        {
            Delay = delay;
            Deadline = Later(Deadline, Earlier(FullDeadline, confirmBy));
        }
    }

    /// <summary>Records that the caller has received the grant.</summary>
    public void Confirm()
    {
        ForgetAnsweredCall();
        Deadline = IsProvisional ? Later(FullDeadline, Deadline) : Deadline;
        IsProvisional = false;
    }

    /// <summary>Makes the grant final, because another activation has served its holder. Its validity must be set next.
    /// </summary>
    public void OnServedElsewhere() => IsProvisional = false;

    public void ForgetAnsweredCall() => AnsweredCall = default;

    /// <summary>Applies a new validity, which never shortens an earlier one.</summary>
    /// <param name="validUntil">When that validity has certainly ended, with clock drift.</param>
    /// <param name="confirmBy">The end of a confirm window that begins now.</param>
    public void Extend(TimeSpan validUntil, TimeSpan confirmBy)
    {
        FullDeadline = Later(validUntil, FullDeadline);
        Deadline = IsProvisional ? Earlier(FullDeadline, confirmBy) : FullDeadline;
    }

    /// <summary>Resets the state after an upgrade. The writer's grant is final, and has no validity yet.</summary>
    public void OnUpgraded() =>
        this = this with { IsProvisional = false, HasShortRecord = false, FullDeadline = default };
}
