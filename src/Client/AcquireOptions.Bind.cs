using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace LockActors.Client;

// If a property is absent from the configuration, the binder reads it and writes the same value back. That must not
// count as setting it. Application code cannot cause this pattern, because an object initializer cannot read the
// instance that it initializes.
public sealed partial record AcquireOptions : IJsonOnDeserializing, IJsonOnDeserialized
{
    [ThreadStatic]
    private static AcquireOptions? _readFrom;

    [ThreadStatic]
    private static string? _readName;

    /// <summary>The <see cref="Unset"/> of the JSON that is being read; null at any other time.</summary>
    private string? _unsetInJson;

    /// <inheritdoc cref="AcquireOptionsJson.Unset"/>
    [JsonInclude, JsonPropertyOrder(1), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? Unset
    {
        get => AcquireOptionsJson.UnsetOf(this);
        init => _unsetInJson = value ?? "";
    }

    // Json.NET, which writes Orleans' grain state, omits a property X if XSpecified is false. It would also omit a
    // value of zero that was set, so each of these options has [DefaultValue(null)].
    internal bool WaitSpecified => GivenWait.HasValue;

    internal bool TtlSpecified => GivenTtl.HasValue;

    internal bool ModeSpecified => GivenMode.HasValue;

    internal bool PermitsSpecified => GivenPermits.HasValue;

    internal bool RenewalSpecified => GivenRenewal.HasValue;

    internal bool MinHoldSpecified => GivenMinHold.HasValue;

    internal bool KeepIdleSpecified => GivenKeepIdle.HasValue;

    internal bool DetectDeadlocksSpecified => GivenDetectDeadlocks.HasValue;

    internal bool LossPolicySpecified => GivenLossPolicy.HasValue;

    internal bool OutlivesActivationSpecified => GivenOutlivesActivation.HasValue;

    // A strict reader that does not know this member rejects it, even if it is null.
    internal bool AllowMixedLimitsSpecified => AllowMixedLimits.HasValue;

    void IJsonOnDeserializing.OnDeserializing()
    {
        _unsetInJson = "";
        _readFrom = null;
    }

    /// <summary>Applies <see cref="Unset"/> last, because a database may have reordered the members.</summary>
    void IJsonOnDeserialized.OnDeserialized()
    {
        var read = (AcquireOptionsJson.Of(this) with { Unset = $"{Unset} {_unsetInJson}" }).ToOptions();
        _unsetInJson = null;
        GivenWait = read.GivenWait;
        GivenTtl = read.GivenTtl;
        GivenMode = read.GivenMode;
        GivenPermits = read.GivenPermits;
        GivenRenewal = read.GivenRenewal;
        GivenMinHold = read.GivenMinHold;
        GivenKeepIdle = read.GivenKeepIdle;
        GivenDetectDeadlocks = read.GivenDetectDeadlocks;
        GivenLossPolicy = read.GivenLossPolicy;
        GivenOutlivesActivation = read.GivenOutlivesActivation;
    }

    /// <summary>Returns the default of an unset property, and records the read.</summary>
    private T DefaultOf<T>(T value, [CallerMemberName] string name = "")
    {
        _readFrom = this;
        _readName = name;
        return value;
    }

    /// <summary>Returns the value to store: null for a null in JSON, or if the binder is only writing back the
    /// default.</summary>
    private T? Given<T>(T value, T defaultValue, [CallerMemberName] string name = "")
        where T : struct
    {
        if (_unsetInJson is not null && OptionJsonConverter<T>.TakeNull())
        {
            return null;
        }

        var isWrittenBack = ReferenceEquals(_readFrom, this) && _readName == name;
        _readFrom = null;
        return isWrittenBack && value.Equals(defaultValue) ? null : value;
    }
}
