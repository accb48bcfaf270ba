namespace LockActors.Monitoring;

/// <summary>The running totals of one key family. Not thread-safe.</summary>
internal sealed class KeyFamilyTotals
{
    private const int MaxIncidents = 5;
    private const int BytesOfObjects = 680;
    private const int BytesPerIncident = 360;

    private static readonly RequestFailures NoFailures = new();

    private readonly List<ContentionIncident> _incidents = [];

    /// <summary>The sum for each step. It is empty unless these totals are part of a report.</summary>
    private ContentionPoint[] _points = [];
    private ContentionPoint _sum;

    /// <summary>Null until a request fails, because most families never have one.</summary>
    private FailureTotals? _failures;

    /// <summary>Whether the family is one of the <see cref="ListedKeyFamilies"/>.</summary>
    public bool IsListed { get; set; }

    public DurationHistogram Wait { get; } = new();

    public DurationHistogram Hold { get; } = new();

    public HolderTotals Holders { get; } = new();

    public long Timeouts { get; set; }

    public long Losses { get; set; }

    public IReadOnlyList<ContentionIncident> Incidents => _incidents;

    /// <summary>Decides which families stay apart. Trouble counts most, and then use.</summary>
    public double Importance =>
        _sum.TimeWaited.TotalSeconds + Timeouts + Losses + _sum.Unavailable + _sum.Rejected
        + ((_sum.TimeHeld.TotalSeconds + Wait.Count) / 1000);

    /// <summary>An upper estimate of its memory.</summary>
    public int Bytes => BytesOfObjects + Wait.Bytes + Hold.Bytes + Holders.Bytes
        + (_failures is null ? 0 : FailureTotals.Bytes + _failures.Wait.Bytes)
        + _incidents.Sum(static each => BytesPerIncident + (sizeof(char) * (each.Key.Length + each.Holder.Length)));

    public void AddWaiting(TimeSpan waited) => _sum = _sum with { TimeWaited = _sum.TimeWaited + waited };

    public void AddGrant(TimeSpan waited)
    {
        _sum = _sum with { Grants = _sum.Grants + 1 };
        Wait.Add(waited);
    }

    /// <summary>Counts a wait that timed out or was cancelled.</summary>
    public void AddFailedWait(TimeSpan waited, bool isTimeout)
    {
        (_failures ??= new()).Wait.Add(waited);
        Timeouts += isTimeout ? 1 : 0;
        _sum = _sum with { Timeouts = _sum.Timeouts + (isTimeout ? 1 : 0) };
    }

    public void AddFailure(FailureKind kind, TimeSpan waited)
    {
        (_failures ??= new()).Add(kind);
        if (kind == FailureKind.Rejected)
        {
            _sum = _sum with { Rejected = _sum.Rejected + 1 };
        }
        else if (kind != FailureKind.Refused)
        {
            _sum = _sum with { Unavailable = _sum.Unavailable + 1 };
            _failures.Wait.Add(waited);
        }
    }

    /// <summary>Counts a failure inside a client, or the time of a wait there and its hand-off.</summary>
    public void AddLocalWait(in LocalWait wait)
    {
        if (wait.Failure is { } failure)
        {
            AddFailure(failure, wait.Waited);
            return;
        }

        AddWaiting(wait.Waited);
        if (wait.BehindHolder > TimeSpan.Zero)
        {
            Holders.Add(HolderGroup.Of(wait.Holder), wait.BehindHolder, default);
        }

        if (wait.End == LockEventKind.Granted)
        {
            AddGrant(wait.Waited);
        }
    }

    public void AddRelease(TimeSpan held)
    {
        _sum = _sum.Plus(new(default, 1, held));
        Hold.Add(held);
    }

    /// <summary>Keeps an incident if it is among the worst.</summary>
    public void Add(ContentionIncident incident)
    {
        var at = _incidents.FindIndex(incident.IsWorseThan);
        _incidents.Insert(at < 0 ? _incidents.Count : at, incident);
        if (_incidents.Count > MaxIncidents)
        {
            _incidents.RemoveAt(MaxIncidents);
        }
    }

    public void Add(KeyFamilyTotals other)
    {
        AddCounts(other);
        AddPoints(other._points);
        other._incidents.ForEach(Add);
    }

    /// <summary>Adds the totals of one step to a report, without their incidents.</summary>
    public void AddStep(KeyFamilyTotals other, int step, int steps)
    {
        AddCounts(other);
        Array.Resize(ref _points, steps);
        _points[step] = _points[step].Plus(other._sum);
    }

    /// <summary>Adds the report of another silo.</summary>
    public void Add(FamilyContention other)
    {
        Import(other);
        AddPoints(other.Points);
    }

    /// <summary>Returns the totals of one interval, for another process.</summary>
    public FamilyContention Export(string name) => Describe(name) with { Points = [_sum] };

    /// <summary>Adds the totals that another process has exported.</summary>
    public void Import(FamilyContention other)
    {
        if (other.Failures is { } failures && (other.FailedWait.Count > 0 || failures != NoFailures))
        {
            (_failures ??= new()).Add(failures, other.FailedWait);
        }

        _sum = other.Points.Aggregate(_sum, static (sum, point) => sum.Plus(point));
        Wait.Add(other.Wait);
        Hold.Add(other.Hold);
        Timeouts += other.Timeouts;
        Losses += other.Losses;
        foreach (var holder in other.Holders)
        {
            Holders.Add(holder.Name, holder.WaitCaused, holder.TimeHeld);
        }

        foreach (var incident in other.Incidents)
        {
            Add(incident);
        }
    }

    /// <summary>Drops the details that an interval which is over can do without.</summary>
    public void Compact()
    {
        Holders.Compact();

        // One example of a long hold is enough if no caller waited for it.
        var worst = _incidents.FirstOrDefault();
        _incidents.RemoveAll(each => each.Waiters == 0 && !ReferenceEquals(each, worst));
    }

    public FamilyContention Summarize(string name, ContentionWindow window)
    {
        Array.Resize(ref _points, window.Steps);
        var family = Describe(name);
        var allWaits = new DurationHistogram();
        allWaits.Add(Wait);
        allWaits.Add(family.FailedWait);
        return family with
        {
            AllWaits = allWaits.Summarize(),
            Problems = ProblemFinder.Find(_points, family.Failures!, _incidents, window),
            Slowdown = name == KeyFamily.Other ? null : SlowdownFinder.Find(_points, window),
            Points = _points,
        };
    }

    private FamilyContention Describe(string name) => new()
    {
        Name = name,
        IsListed = IsListed ? true : null,
        Grants = Wait.Count,
        TimeWaited = _sum.TimeWaited,
        Timeouts = Timeouts,
        Losses = Losses,
        Wait = Wait.Summarize(),
        FailedWait = _failures?.Wait.Summarize() ?? DurationSummary.Empty,
        Failures = _failures?.Summarize() ?? NoFailures,
        Hold = Hold.Summarize(),
        Holders = Holders.Summarize(),
        Incidents = _incidents,
    };

    private void AddCounts(KeyFamilyTotals other)
    {
        _sum = _sum.Plus(other._sum);
        Wait.Add(other.Wait);
        Hold.Add(other.Hold);
        Holders.Add(other.Holders);
        if (other._failures is not null)
        {
            (_failures ??= new()).Add(other._failures);
        }

        Timeouts += other.Timeouts;
        Losses += other.Losses;
    }

    private void AddPoints(IReadOnlyList<ContentionPoint> points)
    {
        Array.Resize(ref _points, Math.Max(_points.Length, points.Count));
        for (var i = 0; i < points.Count; i++)
        {
            _points[i] = _points[i].Plus(points[i]);
        }
    }
}
