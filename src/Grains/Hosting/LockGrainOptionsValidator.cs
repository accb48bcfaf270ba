using LockActors.Actors.Monitoring;
using LockActors.Monitoring;
using Microsoft.Extensions.Options;

namespace LockActors.Grains;

/// <summary>Fails the startup of a silo whose lock options are invalid.</summary>
internal sealed class LockGrainOptionsValidator(IOptions<LockGrainOptions> options) : IConfigurationValidator
{
    public void ValidateConfiguration()
    {
        if (options.Value is not { Limits: not null, Store: not null, LongHeld: not null })
        {
            throw new OrleansConfigurationException(
                "LockGrainOptions.Limits, LockGrainOptions.Store and LockGrainOptions.LongHeld must not be null.");
        }

        try
        {
            options.Value.Limits.Validate();
            ListedKeyFamilies.Validate(options.Value.KeyFamilies);
            LongWaitLog.Validate(options.Value.LongWaitThreshold, nameof(LockGrainOptions.LongWaitThreshold));
            OptionRanges.Require(
                options.Value.IdleAfter,
                TimeSpan.FromSeconds(1),
                TimeSpan.FromHours(1),
                nameof(LockGrainOptions.IdleAfter));
            OptionRanges.Require(
                options.Value.MaxRecurringKeys, 0, 1_000_000, nameof(LockGrainOptions.MaxRecurringKeys));
        }
        catch (ArgumentOutOfRangeException error)
        {
            throw new OrleansConfigurationException($"LockGrainOptions: {error.Message}", error);
        }

        var longest = options.Value.Limits.MaxTtl;
        var most = options.Value.Store.LongestTtl;
        if (longest > most)
        {
            throw new OrleansConfigurationException(
                $"LockGrainOptions.Limits.MaxTtl is {longest}, but the lease store was made for leases of {most} at "
                + "most (RedisLeaseOptions.MaxTtl): a Redis master that restarted would vote while leases that it "
                + "forgot are valid.");
        }
    }
}
