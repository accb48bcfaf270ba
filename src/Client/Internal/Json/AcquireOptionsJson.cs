using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace LockActors.Client;

/// <summary>The JSON form of <see cref="AcquireOptions"/>. It has a value for each option with a default, because a
/// source-generated reader may take a missing one for zero.</summary>
internal record struct AcquireOptionsJson
{
    public TimeSpan? Wait { get; set; }

    public TimeSpan? Ttl { get; set; }

    public LockMode? Mode { get; set; }

    public int Limit { get; set; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? AllowMixedLimits { get; set; }

    public int? Permits { get; set; }

    public HolderName Holder { get; set; }

    public ReentrancyScope ReentrancyScope { get; set; }

    public Renewal? Renewal { get; set; }

    public TimeSpan? MaxHold { get; set; }

    public TimeSpan? MinHold { get; set; }

    public TimeSpan? KeepIdle { get; set; }

    public bool? DetectDeadlocks { get; set; }

    public LossPolicy? LossPolicy { get; set; }

    public bool? OutlivesActivation { get; set; }

    /// <summary>The former name of <see cref="Holder"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenReading)]
    public HolderName Owner { get; set; }

    /// <summary>The names of the options that only show their defaults, separated by spaces.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Unset { get; set; }

    public static AcquireOptionsJson Of(AcquireOptions options) => new()
    {
        Wait = options.Wait,
        Ttl = options.Ttl,
        Mode = options.Mode,
        Limit = options.Limit,
        AllowMixedLimits = options.AllowMixedLimits,
        Permits = options.Permits,
        Holder = options.Holder,
        ReentrancyScope = options.ReentrancyScope,
        Renewal = options.Renewal,
        MaxHold = options.MaxHold,
        MinHold = options.MinHold,
        KeepIdle = options.KeepIdle,
        DetectDeadlocks = options.DetectDeadlocks,
        LossPolicy = options.LossPolicy,
        OutlivesActivation = options.OutlivesActivation,
        Owner = options.Holder,
        Unset = UnsetOf(options),
    };

    public readonly AcquireOptions ToOptions() => ToOptions(defaults: new() { Limit = Limit });

    public static string? UnsetOf(AcquireOptions options)
    {
        string?[] names =
        [
            options.WaitSpecified ? null : nameof(Wait),
            options.TtlSpecified ? null : nameof(Ttl),
            options.ModeSpecified ? null : nameof(Mode),
            options.PermitsSpecified ? null : nameof(Permits),
            options.RenewalSpecified ? null : nameof(Renewal),
            options.MinHoldSpecified ? null : nameof(MinHold),
            options.KeepIdleSpecified ? null : nameof(KeepIdle),
            options.DetectDeadlocksSpecified ? null : nameof(DetectDeadlocks),
            options.LossPolicySpecified ? null : nameof(LossPolicy),
            options.OutlivesActivationSpecified ? null : nameof(OutlivesActivation),
        ];
        return string.Join(' ', names.OfType<string>()) is { Length: > 0 } unset ? unset : null;
    }

    /// <summary>The value, unless it is listed as unset and is still the default.</summary>
    private readonly T? IfSet<T>(T? value, T defaultValue, [CallerArgumentExpression(nameof(value))] string name = "")
        where T : struct => defaultValue.Equals(value) && Unset?.Split(' ').Contains(name) == true ? null : value;

    private readonly AcquireOptions ToOptions(AcquireOptions defaults) => new()
    {
        GivenWait = IfSet(Wait, defaults.Wait),
        GivenTtl = IfSet(Ttl, defaults.Ttl),
        GivenMode = IfSet(Mode, defaults.Mode),
        Limit = Limit,
        AllowMixedLimits = AllowMixedLimits,
        GivenPermits = IfSet(Permits, defaults.Permits),
        Holder = Holder,
        ReentrancyScope = ReentrancyScope,
        GivenRenewal = IfSet(Renewal, defaults.Renewal),
        MaxHold = MaxHold,
        GivenMinHold = IfSet(MinHold, defaults.MinHold),
        GivenKeepIdle = IfSet(KeepIdle, defaults.KeepIdle),
        GivenDetectDeadlocks = IfSet(DetectDeadlocks, defaults.DetectDeadlocks),
        GivenLossPolicy = IfSet(LossPolicy, defaults.LossPolicy),
        GivenOutlivesActivation = IfSet(OutlivesActivation, defaults.OutlivesActivation),
    };
}
