using System.Buffers;
using System.Runtime.CompilerServices;
using Orleans.Serialization;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.Serializers;
using Orleans.Serialization.WireProtocol;

namespace LockActors.Contracts;

/// <summary>Writes a lock exception in Orleans' own exception format if the application has asked for that in
/// <see cref="ExceptionSerializationOptions"/>, because its processes of release 0.4 can read no other. Otherwise, it
/// uses the exception's converter. It reads both, and also what release 0.5 wrote when it ignored the application's
/// converter.</summary>
internal sealed class LockExceptionCodec<T, TConverter> : IFieldCodec<T>
    where T : LockException
    where TConverter : IConverter<T, LockExceptionSurrogate>, new()
{
    private readonly ICodecProvider _codecs;
    private readonly ExceptionCodec _orleans;
    private readonly IFieldCodec<T> _converter;
    private readonly bool _isOwnConverter;
    private readonly bool _usesOrleansFormat;

    public LockExceptionCodec(ICodecProvider codecs, ExceptionCodec orleans)
    {
        _codecs = codecs;
        _orleans = orleans;

        // This class is the type's field codec, so the codec of its converter is only found in its other role.
        _converter = (IFieldCodec<T>)codecs.GetBaseCodec<T>();
        _isOwnConverter = !_converter.GetType().GenericTypeArguments.Contains(typeof(LockExceptionSurrogate));
        _usesOrleansFormat = orleans.IsSupportedType(typeof(T)) && !_isOwnConverter;
    }

    public void WriteField<TBufferWriter>(
        ref Writer<TBufferWriter> writer, uint fieldIdDelta, Type? expectedType, T? value)
        where TBufferWriter : IBufferWriter<byte>
    {
        if (value is null)
        {
            ReferenceCodec.WriteNullReference(ref writer, fieldIdDelta);
        }
        else if (_usesOrleansFormat && value.GetType() == typeof(T))
        {
            _orleans.WriteField(ref writer, fieldIdDelta, expectedType, (object)CopyWithState(value));
        }
        else
        {
            _converter.WriteField(ref writer, fieldIdDelta, expectedType, value);
        }
    }

    public T ReadValue<TInput>(ref Reader<TInput> reader, Field field)
    {
        if (_isOwnConverter && field.WireType == WireType.TagDelimited && (field.FieldType ?? typeof(T)) == typeof(T)
            && FieldLookahead.HasOnly(ref reader, LockExceptionLayout.FieldsOfRelease05))
        {
            var surrogate = default(LockExceptionSurrogate);
            _codecs.GetValueSerializer<LockExceptionSurrogate>().Deserialize(ref reader, ref surrogate);
            return new TConverter().ConvertFromSurrogate(surrogate);
        }

        return _converter.ReadValue(ref reader, field)!;
    }

    /// <summary>Orleans' format has no room for properties, so they travel in the exception's data. The exception
    /// itself is not changed, because several threads may be sending it.</summary>
    private T CopyWithState(T error)
    {
        var data = _orleans.GetDataProperty(error) ?? [];
        data[LockExceptionState.DataKey] = LockExceptionState.Of(error).ToJson();
        var inner = PortableException.Of(error.InnerException, type => _codecs.TryGetCodec(type) is not null);
        var copy = (T)RuntimeHelpers.GetUninitializedObject(typeof(T));
        _orleans.SetBaseProperties(copy, error.Message, error.StackTrace, inner, error.HResult, data);
        return copy;
    }
}
