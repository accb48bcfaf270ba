using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace LockActors.Client;

/// <summary>Registers options that are validated at startup. Written by hand, because attribute-based validation is not
/// trim-safe.</summary>
internal static class ValidatedOptions
{
    private const DynamicallyAccessedMemberTypes Constructor =
        DynamicallyAccessedMemberTypes.PublicParameterlessConstructor;

    /// <param name="name">The name of the options; null or empty for the default options.</param>
    /// <param name="validate">Throws an <see cref="ArgumentException"/> that names the option and its range.</param>
    public static OptionsBuilder<T> AddCheckedOptions<[DynamicallyAccessedMembers(Constructor)] T>(
        this IServiceCollection services, string? name, Action<T> validate, Action<T>? configure)
        where T : class
    {
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<T>>(new Validator<T>(validate)));
        var options = services.AddOptions<T>(name).ValidateOnStart();
        return configure is null ? options : options.Configure(configure);
    }

    private sealed class Validator<T>(Action<T> validate) : IValidateOptions<T>
        where T : class
    {
        public ValidateOptionsResult Validate(string? name, T options)
        {
            try
            {
                validate(options);
                return ValidateOptionsResult.Success;
            }
            catch (ArgumentException error)
            {
                return ValidateOptionsResult.Fail($"{typeof(T).Name}: {error.Message}");
            }
        }
    }
}
