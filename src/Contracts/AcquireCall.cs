using System.ComponentModel;

namespace LockActors.Contracts;

/// <summary>One request of the lock grain's protocol. The ranges are those of <see cref="LockLimits"/>.</summary>
/// <remarks>Most applications want the overloads of <c>AcquireAsync</c> that return a handle, which also renew the
/// lease.</remarks>
[GenerateSerializer, Immutable]
[Alias("LockActors.AcquireCall")]
public sealed record AcquireCall
{
    /// <summary>Names the attempt. Default: a new id for each new call object, so that sending the same object again
    /// is a retry.</summary>
    [Id(0)]
    public Guid RequestId { get; init; } = LockActors.RequestId.New().Value; // Guid.NewGuid() asks the system.

    /// <summary>The name by which people see who holds or waits; see <see cref="HolderName"/>. Default: the id of
    /// the calling grain; outside a grain, a text made of <see cref="RequestId"/>.</summary>
    [Id(11)]
    public string? Holder { get; init; }

    /// <summary>The former name of <see cref="Holder"/>.</summary>
    [Obsolete("Use Holder. A name makes no lock re-entrant; Scope does.")]
    public string? Owner
    {
        get => Holder;
        init => Holder = value;
    }

    /// <summary>What the first silos take for an owner that may take again a lock that it holds: a text made of
    /// <see cref="Scope"/>, or null. Older clients send the holder's name here.</summary>
    [Id(1)]
    internal string? ReentrantOwner { get; init; }

    /// <summary>How the lease shares the lock. Default: exclusive.</summary>
    [Id(2)]
    public LockMode Mode { get; init; }

    /// <summary>How long the lease lasts unless it is renewed. Default: 30 s.</summary>
    [Id(3)]
    public TimeSpan Ttl { get; init; } = LockRequest.DefaultTtl;

    /// <summary>How long the request stays in the queue, counted from the first call. Without <see cref="Hold"/> the
    /// call itself does not wait: it answers <see cref="LockOutcome.Queued"/>, and must be repeated. Default: zero, do
    /// not wait; <see cref="TimeSpan.MaxValue"/> waits without end.</summary>
    [Id(4)]
    public TimeSpan Wait { get; init; }

    /// <summary>How many fencing tokens the grant carries. Default: 1.</summary>
    [Id(5)]
    public int TokenBlock { get; init; } = 1;

    /// <summary>Who is told when a waiting request is granted. Default: null; the caller asks again.</summary>
    [Id(6)]
    public ILockObserver? Observer { get; init; }

    /// <summary>How long the request has waited already, when it is sent again: a grain that lost its queue puts
    /// waiters back in that order. Default: zero.</summary>
    [Id(7)]
    public TimeSpan WaitedFor { get; init; }

    /// <summary>Names the client call that makes this request, for <see cref="ILockGrain.DetachAsync"/>; a call that
    /// asks again has the same. Default: 0, none.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Id(8)]
    public long Ask { get; init; }

    /// <summary>Makes the lock re-entrant, see <see cref="ReentrancyScope"/>. Default: all zero, it is
    /// not.</summary>
    [Id(9)]
    public Guid Scope { get; init; }

    /// <summary>The long-poll timeout, not how long the lock is held: how long this call stays open while the request
    /// is queued. It returns a confirmed grant as soon as there is one. Otherwise it answers
    /// <see cref="LockOutcome.Queued"/>, and must be repeated. Default: zero, answer at once; at most 20 s count.
    /// </summary>
    [Id(10)]
    public TimeSpan Hold { get; init; }

    /// <summary>How many permits a semaphore has. Default: 0, for the other modes.</summary>
    [Id(12)]
    public int Limit { get; init; }

    /// <summary>The upgradeable lease that is to become exclusive. Default: all zero, none.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Id(14)]
    public Guid Raises { get; init; }

    /// <summary>Whether the caller may keep the lease when its holder is done, for the next holder of the same process,
    /// and gives it back when <see cref="Observer"/> is told so. Default: false.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Id(15)]
    public bool MayKeep { get; init; }

    /// <summary>Accepted for clients of earlier releases, and ignored.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Id(16)]
    public bool MayLinger { get; init; }

    /// <summary>How many permits to take. Default: 1.</summary>
    [Id(13)]
    public int Permits { get; init; } = 1;

    /// <summary>The name of the API key that asked for the lock over HTTP, for operators. Default: none.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Id(17)]
    public string? ApiKeyName { get; init; }
}
