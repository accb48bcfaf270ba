using System.Text;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.Serializers;
using Orleans.Serialization.WireProtocol;

namespace LockActors.Contracts;

/// <summary>Serializes a lock key, which release 0.5 wrote as a string in field 0.</summary>
internal sealed class LockKeyCodec(ICodecProvider codecs) : TwoLayoutCodec<LockKey, LockKeySurrogate>(
    codecs,
    new ValueSurrogates.LockKeyConverter(),
    [WireType.LengthPrefixed, WireType.Reference],
    ["k", "Orders/42", "tenant:a/b c.é%"])
{
    /// <summary>No later field refers to this string, because a reader of a stream cannot return to a field that it has
    /// skipped.</summary>
    protected override void WriteFieldZero<TBufferWriter>(ref Writer<TBufferWriter> writer, LockKey value)
    {
        var length = Encoding.UTF8.GetByteCount(value.Value);
        ReferenceCodec.MarkValueField(writer.Session);
        writer.WriteFieldHeaderExpected(0, WireType.LengthPrefixed);
        writer.WriteVarUInt32((uint)length);
        StringCodec.WriteRaw(ref writer, value.Value, length);
    }

    protected override LockKeySurrogate ReadFieldZero<TInput>(ref Reader<TInput> reader, Field field) =>
        new() { Value = StringCodec.ReadValue(ref reader, field) };

    /// <summary>A null, or a reference to anything but a string, is the application's.</summary>
    protected override bool IsOurField<TInput>(ref Reader<TInput> reader, byte[]? lookalike) => lookalike is null
        && (FieldLookahead.FirstReference(ref reader) is not { } id
            || reader.Session.ReferencedObjects.TryGetReferencedObject(id)
                is string or UnknownFieldMarker { Field.WireType: WireType.LengthPrefixed });
}
