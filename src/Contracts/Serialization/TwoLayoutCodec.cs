using System.Buffers;
using System.Reflection;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.Serializers;
using Orleans.Serialization.WireProtocol;

namespace LockActors.Contracts;

/// <summary>Serializes a value with the application's converter, and stays compatible with release 0.5, which ignored
/// that converter and put the value into field 0.</summary>
/// <remarks>It writes field 0 before the application's fields. Each release reads its own and skips the rest.</remarks>
/// <typeparam name="TValue">The value.</typeparam>
/// <typeparam name="TField">The content of field 0.</typeparam>
internal abstract class TwoLayoutCodec<TValue, TField>(ICodecProvider codecs) : IFieldCodec<TValue>
    where TValue : struct
{
    private const byte EndOfObject = (byte)WireType.Extended | (byte)ExtendedWireType.EndTagDelimited;

    private readonly IValueSerializer<TValue> _application = codecs.GetValueSerializer<TValue>();
    private readonly IFieldCodec<TField> _fieldZero = codecs.GetCodec<TField>();

    public void WriteField<TBufferWriter>(
        ref Writer<TBufferWriter> writer, uint fieldIdDelta, Type? expectedType, TValue value)
        where TBufferWriter : IBufferWriter<byte>
    {
        ReferenceCodec.MarkValueField(writer.Session);
        writer.WriteStartObject(fieldIdDelta, expectedType, typeof(TValue));
        _fieldZero.WriteField(ref writer, 0, typeof(TField), ToField(value));
        _application.Serialize(ref writer, ref value);
        writer.WriteEndObject();
    }

    public TValue ReadValue<TInput>(ref Reader<TInput> reader, Field field)
    {
        field.EnsureWireTypeTagDelimited();
        ReferenceCodec.MarkValueField(reader.Session);
        if (new Tag(reader.PeekByte()) is { HasExtendedWireType: false, FieldIdDelta: 0 })
        {
            var content = _fieldZero.ReadValue(ref reader, reader.ReadFieldHeader());
            if (reader.PeekByte() == EndOfObject)
            {
                _ = reader.ReadFieldHeader();
                return FromField(content);
            }
        }

        var value = default(TValue);
        _application.Deserialize(ref reader, ref value);
        return value;
    }

    protected abstract TField ToField(TValue value);

    protected abstract TValue FromField(TField? content);
}

/// <summary>The <see cref="TwoLayoutCodec{TValue, TField}"/> of each value that release 0.5 could serialize.</summary>
internal static class TwoLayoutCodec
{
    /// <summary>Returns the codec of a type, or null if the application's surrogate may use field 0 itself.</summary>
    public static Type? For(Type type, Type surrogate) =>
        !LeavesFieldZeroFree(surrogate) ? null
        : type == typeof(FencingToken) ? typeof(FencingTokenCodec)
        : type == typeof(LockKey) ? typeof(LockKeyCodec)
        : null;

    /// <summary>Orleans gives an implicit id, from 0 up, to members such as the parameters of a record.</summary>
    private static bool LeavesFieldZeroFree(Type surrogate)
    {
        const BindingFlags Members = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
        var numbered = surrogate.GetMembers(Members)
            .Count(static member => member.GetCustomAttribute<IdAttribute>() is { Id: > 0 });
        return numbered == surrogate.GetFields(Members).Length;
    }

    internal sealed class FencingTokenCodec(ICodecProvider codecs) : TwoLayoutCodec<FencingToken, long>(codecs)
    {
        protected override long ToField(FencingToken value) => value.Value;

        protected override FencingToken FromField(long content) => new(content);
    }

    internal sealed class LockKeyCodec(ICodecProvider codecs) : TwoLayoutCodec<LockKey, string>(codecs)
    {
        protected override string ToField(LockKey value) => value.Value;

        protected override LockKey FromField(string? content) =>
            string.IsNullOrEmpty(content) ? default : LockKey.Parse(content);
    }
}
