namespace LockActors.Monitoring;

/// <summary>A <see cref="ContentionQuery"/> in whole steps. It is sent to every silo, so that their points line up.
/// </summary>
internal sealed record ContentionWindow(DateTimeOffset From, TimeSpan Step, int Steps, IReadOnlyList<string> Prefixes)
{
    public static readonly TimeSpan Retention = ContentionQuery.Retention;
    public static readonly TimeSpan FineStep = TimeSpan.FromMinutes(1);
    public static readonly TimeSpan CoarseStep = TimeSpan.FromMinutes(15);

    /// <summary>How far back a window with fine steps may begin: an hour, also by a caller's slow clock.</summary>
    public static readonly TimeSpan FineReach = TimeSpan.FromMinutes(62);

    /// <inheritdoc cref="ContentionQuery.Tenants"/>
    public IReadOnlyList<string>? Tenants { get; init; }

    public DateTimeOffset To => From + (Step * Steps);

    /// <exception cref="ArgumentException">The period is empty, or outside the history.</exception>
    public static ContentionWindow Of(ContentionQuery? query, DateTimeOffset now)
    {
        query ??= new();
        if (query.Check(now) is { } violation)
        {
            throw new ArgumentException(violation.Message, nameof(query));
        }

        var last = query.To < now ? query.To.Value.AddTicks(-1) : now;
        var from = query.From ?? last.AddTicks(1).AddHours(-1);
        var step = now - from <= FineReach ? FineStep : CoarseStep;
        from = Floor(now - from > Retention ? now - Retention : from, step);
        return new(from, step, (int)((last - from).Ticks / step.Ticks) + 1, query.Prefixes)
        {
            Tenants = query.Tenants,
        };
    }

    public static DateTimeOffset Floor(DateTimeOffset time, TimeSpan step) =>
        new(time.UtcTicks - (time.UtcTicks % step.Ticks), TimeSpan.Zero);

    /// <summary>The index of the step that contains a time, or null.</summary>
    public int? StepOf(DateTimeOffset time) =>
        time >= From && time < To ? (int)((time - From).Ticks / Step.Ticks) : null;

    public bool Covers(string family) => KeyFamily.IsUnder(family, Prefixes);

    /// <summary>Returns each prefix that no other one covers.</summary>
    public IEnumerable<string> OutermostPrefixes() => Prefixes.Distinct().Where(prefix =>
        !Prefixes.Any(other => other != prefix && prefix.StartsWith(other, StringComparison.Ordinal)));

    /// <summary>Returns the family in which the window shows a key, or null if it does not show the key.</summary>
    public string? FamilyOf(string key, TenantPrefixes tenants, ListedKeyFamilies listed)
    {
        var prefix = tenants.Of(key);
        var family = listed.Find(key, prefix?.Length ?? 0, out var afterPrefix)
            ?? KeyFamily.Of(key, stackalloc char[KeyFamily.MaxLength], prefix?.Length ?? 0, out afterPrefix).ToString();
        return Covers(family) ? family : prefix + family[afterPrefix..] is var own && Covers(own) ? own : null;
    }

    public bool Overlaps(ContentionIncident incident) => incident.At < To && incident.At + incident.HeldFor >= From;
}
