using LockActors.Client.Orleans;
using LockActors.Contracts;
using Orleans.Serialization.Configuration;

[assembly: TypeManifestProvider(typeof(AcquireOptionsSurrogate.Registration))]

namespace LockActors.Client.Orleans;

/// <summary>The serialized form of <see cref="AcquireOptions"/>. An option that is not set stays so, and the receiver's
/// client supplies it. Applications store it in grain state, so the ids never change.</summary>
[GenerateSerializer]
[Alias("LockActors.AcquireOptionsSurrogate")]
internal struct AcquireOptionsSurrogate
{
    [Id(0)]
    public TimeSpan? Wait;

    [Id(1)]
    public TimeSpan? Ttl;

    [Id(2)]
    public LockMode? Mode;

    [Id(3)]
    public int Limit;

    [Id(4)]
    public int? Permits;

    [Id(5)]
    public string Holder;

    [Id(6)]
    public Guid Scope;

    [Id(7)]
    public Renewal? Renewal;

    [Id(8)]
    public TimeSpan? MaxHold;

    [Id(9)]
    public TimeSpan? MinHold;

    [Id(10)]
    public TimeSpan? KeepIdle;

    [Id(11)]
    public bool? DetectDeadlocks;

    [Id(12)]
    public LossPolicy? LossPolicy;

    [Id(13)]
    public bool? OutlivesActivation;

    [Id(14)]
    public bool? AllowMixedLimits;

    internal sealed class Registration() : DefaultConverters(typeof(Converter));

    internal sealed class Converter : IConverter<AcquireOptions, AcquireOptionsSurrogate>
    {
        public AcquireOptions ConvertFromSurrogate(in AcquireOptionsSurrogate surrogate) => new()
        {
            GivenWait = surrogate.Wait,
            GivenTtl = surrogate.Ttl,
            GivenMode = surrogate.Mode,
            Limit = surrogate.Limit,
            GivenPermits = surrogate.Permits,
            Holder = new HolderName { Value = surrogate.Holder },
            ReentrancyScope = ReentrancyScope.FromBits(surrogate.Scope),
            GivenRenewal = surrogate.Renewal,
            MaxHold = surrogate.MaxHold,
            GivenMinHold = surrogate.MinHold,
            GivenKeepIdle = surrogate.KeepIdle,
            GivenDetectDeadlocks = surrogate.DetectDeadlocks,
            GivenLossPolicy = surrogate.LossPolicy,
            GivenOutlivesActivation = surrogate.OutlivesActivation,
            AllowMixedLimits = surrogate.AllowMixedLimits,
        };

        public AcquireOptionsSurrogate ConvertToSurrogate(in AcquireOptions value) => new()
        {
            Wait = value.GivenWait,
            Ttl = value.GivenTtl,
            Mode = value.GivenMode,
            Limit = value.Limit,
            Permits = value.GivenPermits,
            Holder = value.Holder.Value,
            Scope = value.ReentrancyScope.ToBits(),
            Renewal = value.GivenRenewal,
            MaxHold = value.MaxHold,
            MinHold = value.GivenMinHold,
            KeepIdle = value.GivenKeepIdle,
            DetectDeadlocks = value.GivenDetectDeadlocks,
            LossPolicy = value.GivenLossPolicy,
            OutlivesActivation = value.GivenOutlivesActivation,
            AllowMixedLimits = value.AllowMixedLimits,
        };
    }
}
