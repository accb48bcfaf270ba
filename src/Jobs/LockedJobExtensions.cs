using LockActors;
using LockActors.Client;
using LockActors.Jobs;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds scheduled jobs to an application.</summary>
public static class LockedJobExtensions
{
    /// <summary>Adds a job that one instance runs at each time of a schedule, and its health check.</summary>
    /// <typeparam name="TJob">The job.</typeparam>
    /// <param name="services">The services of the application, with <c>AddLockClient()</c>.</param>
    /// <param name="key">The lock of the job, of at most 491 characters.</param>
    /// <param name="cron">A cron expression as Cronos reads it: 5 fields, or 6 with seconds first.</param>
    /// <param name="options">How it runs. Default: <see cref="LockedJobOptions"/> as it comes.</param>
    /// <exception cref="ArgumentException">A value is out of its range, or another job has the key or name.</exception>
    public static IServiceCollection AddLockedJob<TJob>(
        this IServiceCollection services, LockKey key, string cron, LockedJobOptions? options = null)
        where TJob : class, ILockedJob
    {
        options ??= new();
        return Add(services, new(typeof(TJob), key, JobSchedule.Of(cron, options.TimeZone), options));
    }

    /// <summary>Adds a job that one instance runs once in each interval, and its health check.</summary>
    /// <typeparam name="TJob">The job.</typeparam>
    /// <param name="services">The services of the application, with <c>AddLockClient()</c>.</param>
    /// <param name="key">The lock of the job, of at most 491 characters.</param>
    /// <param name="interval">Whole seconds, 1 s to 366 days. The job is due at its multiples since 1970 (UTC).</param>
    /// <param name="options">How it runs. Default: <see cref="LockedJobOptions"/> as it comes.</param>
    /// <exception cref="ArgumentException">A value is out of its range, or another job has the key or name.</exception>
    public static IServiceCollection AddLockedJob<TJob>(
        this IServiceCollection services, LockKey key, TimeSpan interval, LockedJobOptions? options = null)
        where TJob : class, ILockedJob
    {
        options ??= new();
        return Add(services, new(typeof(TJob), key, JobSchedule.Of(interval, options.TimeZone), options));
    }

    private static IServiceCollection Add(IServiceCollection services, JobDefinition job)
    {
        ArgumentNullException.ThrowIfNull(services);
        Validate(job, services.Select(static service => service.ServiceKey).OfType<JobDefinition>());
        services.TryAddScoped(job.Type);
        services.TryAddSingleton(TimeProvider.System);
        services.AddKeyedSingleton(job, (_, _) => new JobStatus(job.Name));

        // Degraded: a probe must not restart an application because one run failed.
        services.AddHealthChecks().Add(new($"job-{job.Name}", StatusIn, HealthStatus.Degraded, tags: null));
        return services.AddSingleton<IHostedService>(provider =>
            ActivatorUtilities.CreateInstance<JobService>(provider, job, ClientOf(job, provider), StatusIn(provider)));

        JobStatus StatusIn(IServiceProvider provider) => provider.GetRequiredKeyedService<JobStatus>(job);
    }

    private static ILockClient ClientOf(JobDefinition job, IServiceProvider provider) =>
        provider.GetKeyedService<ILockClient>(job.Options.Client) ?? throw new InvalidOperationException(
            $"The job {job.Name} needs a lock client: "
            + $"call AddLockClient({(job.Options.Client is { } name ? $"\"{name}\"" : "")}).");

    private static void Validate(JobDefinition job, IEnumerable<JobDefinition> others)
    {
        var options = job.Options;
        ArgumentNullException.ThrowIfNull(options.TimeZone);
        ArgumentException.ThrowIfNullOrWhiteSpace(job.Name, nameof(options.Name));
        Ranges.Require(job.Key.Value.Length, 1, JobLocks.LongestKey, "key.Length");
        if (options.MinHold is { } hold)
        {
            Ranges.Require(hold, LockedJobOptions.LeastMinHold, LockLimits.HighestTtl, nameof(options.MinHold));
        }

        if (new AcquireOptions { MaxHold = options.MaxHold }.FindViolation() is { } violation)
        {
            throw new ArgumentException(violation.Message);
        }

        if (others.FirstOrDefault(other => other.Key == job.Key
            || other.Name.Equals(job.Name, StringComparison.OrdinalIgnoreCase)) is { } twin)
        {
            throw new ArgumentException(
                $"The job {twin.Name} with the key '{twin.Key}' was added already. Each job needs a key and a "
                + $"{nameof(LockedJobOptions)}.{nameof(options.Name)} of its own.");
        }
    }
}
