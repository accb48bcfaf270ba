using System.Runtime.InteropServices;

namespace LockActors.Sqlite;

/// <summary>The functions of SQLite that the lease file needs.</summary>
/// <remarks>They are called directly, because SQLitePCLRaw has one provider for the whole process. Setting it
/// would replace the provider of an application that encrypts its databases.</remarks>
internal static class Sqlite3
{
    public const int Ok = 0;
    public const int Busy = 5;
    public const int ReadOnly = 8;
    public const int IoError = 10;
    public const int Corrupt = 11;
    public const int Full = 13;
    public const int CannotOpen = 14;
    public const int NotADatabase = 26;
    public const int Row = 100;
    public const int Done = 101;

    private const string Bundled = "e_sqlite3";
    private const CallingConvention C = CallingConvention.Cdecl;

    private static readonly Lazy<bool> Loaded = new(Load);

    /// <exception cref="IOException">No SQLite library can be loaded.</exception>
    public static void Require() => _ = Loaded.Value;

    [DllImport(Bundled, EntryPoint = "sqlite3_open", CallingConvention = C)]
    public static extern int Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, out nint database);

    [DllImport(Bundled, EntryPoint = "sqlite3_close_v2", CallingConvention = C)]
    public static extern int Close(nint database);

    [DllImport(Bundled, EntryPoint = "sqlite3_errmsg", CallingConvention = C)]
    public static extern nint ErrorMessage(nint database);

    [DllImport(Bundled, EntryPoint = "sqlite3_exec", CallingConvention = C)]
    public static extern int Execute(
        nint database, [MarshalAs(UnmanagedType.LPUTF8Str)] string sql, nint callback, nint state, nint error);

    [DllImport(Bundled, EntryPoint = "sqlite3_prepare_v2", CallingConvention = C)]
    public static extern int Prepare(
        nint database, [MarshalAs(UnmanagedType.LPUTF8Str)] string sql, int length, out nint statement, nint tail);

    [DllImport(Bundled, EntryPoint = "sqlite3_bind_text", CallingConvention = C)]
    public static extern int BindText(nint statement, int number, byte[]? text, int length, nint destructor);

    [DllImport(Bundled, EntryPoint = "sqlite3_bind_int64", CallingConvention = C)]
    public static extern int BindNumber(nint statement, int number, long value);

    [DllImport(Bundled, EntryPoint = "sqlite3_step", CallingConvention = C)]
    public static extern int Step(nint statement);

    [DllImport(Bundled, EntryPoint = "sqlite3_column_int64", CallingConvention = C)]
    public static extern long ColumnNumber(nint statement, int column);

    [DllImport(Bundled, EntryPoint = "sqlite3_column_text", CallingConvention = C)]
    public static extern nint ColumnText(nint statement, int column);

    [DllImport(Bundled, EntryPoint = "sqlite3_column_bytes", CallingConvention = C)]
    public static extern int ColumnLength(nint statement, int column);

    [DllImport(Bundled, EntryPoint = "sqlite3_reset", CallingConvention = C)]
    public static extern int Reset(nint statement);

    [DllImport(Bundled, EntryPoint = "sqlite3_finalize", CallingConvention = C)]
    public static extern int Free(nint statement);

    private static bool Load()
    {
        var assembly = typeof(Sqlite3).Assembly;
        var system = OperatingSystem.IsLinux() ? "libsqlite3.so.0" : "sqlite3";
        if (!NativeLibrary.TryLoad(Bundled, assembly, null, out var library)
            && !NativeLibrary.TryLoad(system, assembly, null, out library))
        {
            throw new IOException(
                $"SQLite cannot be loaded. The bundled library ({Bundled}) is missing or does not fit this system; "
                + $"on Linux it needs musl or glibc 2.34. Install the system's library ({system}), which is in the "
                + "package sqlite-libs or libsqlite3-0");
        }

        NativeLibrary.SetDllImportResolver(assembly, (name, _, _) => name == Bundled ? library : 0);
        return true;
    }
}
