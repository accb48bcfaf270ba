using Orleans.Serialization.WireProtocol;

namespace LockActors.Contracts;

/// <summary>The layout in which release 0.5 wrote a <see cref="LockExceptionSurrogate"/>.</summary>
internal static class LockExceptionLayout
{
    /// <summary>The wire types of fields 0 to 9, which tell that surrogate from an application's.</summary>
    public static readonly WireType[][] FieldsOfRelease05 =
    [
        [WireType.TagDelimited],
        [WireType.LengthPrefixed, WireType.Reference],
        [WireType.LengthPrefixed, WireType.Reference],
        [WireType.Fixed64],
        [WireType.TagDelimited, WireType.Reference],
        [WireType.Fixed64, WireType.Reference],
        [WireType.TagDelimited, WireType.Reference],
        [WireType.VarInt, WireType.Fixed32],
        [WireType.LengthPrefixed, WireType.Reference],
        [WireType.TagDelimited, WireType.Reference],
    ];
}
