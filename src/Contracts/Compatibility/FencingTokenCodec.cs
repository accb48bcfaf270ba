using System.Buffers.Binary;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.Serializers;
using Orleans.Serialization.WireProtocol;

namespace LockActors.Contracts;

/// <summary>Serializes a fencing token, which release 0.5 wrote as a <see cref="long"/> in field 0.</summary>
internal sealed class FencingTokenCodec(ICodecProvider codecs) : TwoLayoutCodec<FencingToken, FencingTokenSurrogate>(
    codecs,
    new ValueSurrogates.FencingTokenConverter(),
    [WireType.VarInt, WireType.Fixed32, WireType.Fixed64],
    [new(FirstSample), new(1L << 50), new(FencingToken.Highest)])
{
    private const long FirstSample = 4711;

    protected override void WriteFieldZero<TBufferWriter>(ref Writer<TBufferWriter> writer, FencingToken value) =>
        Int64Codec.WriteField(ref writer, 0, value.Value);

    protected override FencingTokenSurrogate ReadFieldZero<TInput>(ref Reader<TInput> reader, Field field) =>
        new() { Value = Int64Codec.ReadValue(ref reader, field) };

    /// <summary>The application's integer cannot be told from ours, so its converter reads both. Its
    /// <see cref="double"/> can, because the bits of any whole number but 0 exceed the highest token.</summary>
    protected override bool IsOurField<TInput>(ref Reader<TInput> reader, byte[]? lookalike)
    {
        if (lookalike is not [(byte)WireType.Fixed64, ..]
            || BinaryPrimitives.ReadDoubleLittleEndian(lookalike.AsSpan(1)) != FirstSample)
        {
            return lookalike is null;
        }

        var start = reader.Position;
        var ahead = reader;
        var isInteger = ahead.ReadByte() != (byte)WireType.Fixed64 || ahead.ReadUInt64() <= FencingToken.Highest;
        FieldLookahead.Rewind(ref reader, start);
        return isInteger;
    }
}
