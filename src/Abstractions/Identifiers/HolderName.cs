using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace LockActors;

/// <summary>The display name of a lock's holder or waiter, shown in the dashboard, the API, events and logs. It does
/// not affect locking: two requests with the same name still exclude each other.</summary>
/// <remarks>1 to <see cref="MaxLength"/> UTF-16 code units of well-formed Unicode without invisible characters (see
/// <see cref="LockKey"/>). The default value means no name; a name derived from the request id is shown instead
/// (<see cref="RequestId.ToString"/>).</remarks>
[TypeConverter(typeof(HolderNameTypeConverter))]
public readonly record struct HolderName
{
    /// <summary>The maximum length of a holder name, in UTF-16 code units: 128.</summary>
    public const int MaxLength = 128;

    private readonly string? _value;

    private HolderName(string value) => _value = value;

    /// <summary>The name as a string; empty for the default value.</summary>
    /// <exception cref="ArgumentException">The string is neither empty nor a valid name.</exception>
    public string Value
    {
        get => _value ?? "";

        // For System.Text.Json.
        init => this = string.IsNullOrEmpty(value) ? default : Parse(value);
    }

    /// <summary>Whether this is the default value, which means no name.</summary>
    public bool IsNone => _value is null;

    /// <summary>Converts a string to a holder name.</summary>
    /// <param name="value">The text, 1 to <see cref="MaxLength"/> code units.</param>
    /// <exception cref="ArgumentException">The string is not a valid name; the message states the limit.</exception>
    public static HolderName Parse(string? value) =>
        TryParse(value, out var name, out var error) ? name : throw new ArgumentException(error, nameof(value));

    /// <summary>Tries to convert a string to a holder name.</summary>
    /// <param name="value">The string to parse.</param>
    /// <param name="name">The name, if the method returns true.</param>
    /// <param name="error">Why the string is invalid, if the method returns false.</param>
    public static bool TryParse(string? value, out HolderName name, [NotNullWhen(false)] out string? error)
    {
        error = TextValidation.Explain("holder", value, MaxLength);
        name = error is null ? new HolderName(value!) : default;
        return error is null;
    }

    /// <summary>Converts a string to a holder name; equivalent to <see cref="Parse"/>.</summary>
    /// <param name="value">The text, 1 to <see cref="MaxLength"/> code units.</param>
    public static implicit operator HolderName(string value) => Parse(value);

    /// <summary>Creates the default holder name of this process: <c>application@host/pid-xxxx</c>. The four random
    /// characters distinguish processes with the same process id, as in Docker containers.</summary>
    /// <param name="application">The application name. Default: null, the name of the running program.</param>
    public static HolderName OfProcess(string? application = null)
    {
        var tail = $"/{Environment.ProcessId}-{RandomBits.Next():N}"[..^28];
        var name = $"{application ?? AppDomain.CurrentDomain.FriendlyName}@{Environment.MachineName}";
        name = name.Length + tail.Length > MaxLength ? name[..(MaxLength - tail.Length)] : name;

        // A program's file name is not always a valid holder name.
        return TryParse(name + tail, out var holder, out _) ? holder : Parse($"process@host{tail}");
    }

    /// <inheritdoc/>
    public override string ToString() => Value;
}
