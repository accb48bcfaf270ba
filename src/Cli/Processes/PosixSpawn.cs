using System.Collections;
using System.Runtime.InteropServices;

namespace LockActors.Cli.Processes;

/// <summary>Starts processes on Linux with features that <see cref="System.Diagnostics.Process"/> lacks: a new process
/// group or session, and signal dispositions.</summary>
/// <remarks>It uses posix_spawn, because managed code cannot run between fork and exec, and a second lockctl that
/// prepared itself and then called exec would add another .NET startup to every run.</remarks>
internal static class PosixSpawn
{
    public const short NewGroup = 0x02;
    public const short NewSession = 0x80;

    private const short SetDefaults = 0x04;
    private const short SetMask = 0x08;

    /// <summary>The size of the buffer for an opaque libc structure. It exceeds glibc's and musl's attributes (336
    /// bytes), file actions (80) and signal sets (128).</summary>
    private const int BufferSize = 1024;

    /// <summary>Starts a program, and returns its process id, or null on failure.</summary>
    /// <param name="words">The program's name and arguments.</param>
    /// <param name="environment">Variables to add to lockctl's environment.</param>
    /// <param name="flags"><see cref="NewGroup"/>, <see cref="NewSession"/> or 0.</param>
    /// <param name="ignored">The signals that the program ignores, as bits; all other signals have their default
    /// dispositions, and none is blocked.</param>
    /// <param name="error">The errno on failure; otherwise 0.</param>
    /// <param name="input">A descriptor for its standard input; by default it inherits lockctl's.</param>
    public static int? Start(
        string path,
        string[] words,
        IReadOnlyDictionary<string, string> environment,
        short flags,
        ulong ignored,
        out int error,
        int? input = null)
    {
        var attributes = new byte[BufferSize];
        var actions = new byte[BufferSize];
        var signals = new byte[BufferSize];
        _ = InitAttributes(attributes);
        _ = InitActions(actions);
        try
        {
            _ = SetFlags(attributes, (short)(flags | SetDefaults | SetMask));
            _ = EmptySet(signals);
            _ = SetSignalMask(attributes, signals);
            for (var signal = 1; signal <= ProcSignalMask.Last; signal++)
            {
                if (!ProcSignalMask.Has(ignored, signal))
                {
                    // libc rejects its two reserved signals, which is harmless.
                    _ = AddToSet(signals, signal);
                }
            }

            _ = SetDefaultSignals(attributes, signals);
            if (input is { } descriptor)
            {
                _ = AddDuplicate(actions, descriptor, 0);
            }

            string?[] arguments = [.. words, null];
            error = Start(out var id, path, actions, attributes, arguments, With(environment));
            return error == 0 ? id : null;
        }
        finally
        {
            _ = DestroyActions(actions);
            _ = DestroyAttributes(attributes);
        }
    }

    private static string?[] With(IReadOnlyDictionary<string, string> added)
    {
        var all = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .ToDictionary(entry => (string)entry.Key, entry => (string?)entry.Value, StringComparer.Ordinal);
        foreach (var (name, value) in added)
        {
            all[name] = value;
        }

        return [.. all.Select(variable => $"{variable.Key}={variable.Value}"), null];
    }

    // LPStr is UTF-8 wherever there is posix_spawn.
    [DllImport("libc", EntryPoint = "posix_spawn")]
    private static extern int Start(
        out int id,
        [MarshalAs(UnmanagedType.LPUTF8Str)] string path,
        byte[] actions,
        byte[] attributes,
        [MarshalAs(UnmanagedType.LPArray, ArraySubType = UnmanagedType.LPStr)] string?[] words,
        [MarshalAs(UnmanagedType.LPArray, ArraySubType = UnmanagedType.LPStr)] string?[] environment);

    [DllImport("libc", EntryPoint = "posix_spawnattr_init")]
    private static extern int InitAttributes(byte[] attributes);

    [DllImport("libc", EntryPoint = "posix_spawnattr_destroy")]
    private static extern int DestroyAttributes(byte[] attributes);

    [DllImport("libc", EntryPoint = "posix_spawnattr_setflags")]
    private static extern int SetFlags(byte[] attributes, short flags);

    [DllImport("libc", EntryPoint = "posix_spawnattr_setsigmask")]
    private static extern int SetSignalMask(byte[] attributes, byte[] signals);

    [DllImport("libc", EntryPoint = "posix_spawnattr_setsigdefault")]
    private static extern int SetDefaultSignals(byte[] attributes, byte[] signals);

    [DllImport("libc", EntryPoint = "posix_spawn_file_actions_init")]
    private static extern int InitActions(byte[] actions);

    [DllImport("libc", EntryPoint = "posix_spawn_file_actions_destroy")]
    private static extern int DestroyActions(byte[] actions);

    [DllImport("libc", EntryPoint = "posix_spawn_file_actions_adddup2")]
    private static extern int AddDuplicate(byte[] actions, int from, int to);

    [DllImport("libc", EntryPoint = "sigemptyset")]
    private static extern int EmptySet(byte[] signals);

    [DllImport("libc", EntryPoint = "sigaddset")]
    private static extern int AddToSet(byte[] signals, int signal);
}
