namespace LockActors.Simulation.CatchingUp;

/// <summary>Makes repeatable lease ids in the product's format: 16 digits of identity, and 16 that a rename
/// changes.</summary>
internal static class LeaseNames
{
    private const int Digits = 32;
    private const int IdentityDigits = 16;

    public static string Of(int number, bool isShared) =>
        $"{number:x16}{(isShared ? "0001000000000000" : "1111111111111111")}";

    public static string Renamed(string lease) => $"{IdentityOf(lease)}0002000000000000";

    public static string IdentityOf(string value) => value[..Math.Min(value.Length, IdentityDigits)];

    /// <summary>Abbreviates a value for the trail.</summary>
    public static string Short(string value) =>
        value.Length == Digits ? $"#{IdentityOf(value).TrimStart('0')}{(value == Renamed(value) ? "'" : "")}" : value;
}
