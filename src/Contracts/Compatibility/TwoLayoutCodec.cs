using System.Buffers;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.Configuration;
using Orleans.Serialization.Serializers;
using Orleans.Serialization.Session;
using Orleans.Serialization.WireProtocol;

namespace LockActors.Contracts;

/// <summary>Serializes a value with the application's converter, if it has one, and stays compatible with release 0.5.
/// That release ignored a converter that was registered before its own, and wrote only field 0.</summary>
/// <remarks>It reads both layouts. Where the surrogate leaves room, it writes field 0 before the application's fields,
/// so that each release reads its own and skips the rest.</remarks>
/// <typeparam name="TValue">The value.</typeparam>
/// <typeparam name="TSurrogate">Our surrogate, which has the layout of release 0.5.</typeparam>
/// <param name="codecs">Orleans' codecs.</param>
/// <param name="converter">Our converter.</param>
/// <param name="wireTypes">The wire types of field 0 in release 0.5.</param>
/// <param name="samples">Typical values.</param>
internal abstract class TwoLayoutCodec<TValue, TSurrogate>(
    ICodecProvider codecs, IConverter<TValue, TSurrogate> converter, WireType[] wireTypes, TValue[] samples)
    : IFieldCodec<TValue>
    where TValue : struct, IEquatable<TValue>
    where TSurrogate : struct
{
    private readonly IValueSerializer<TValue> _registered = codecs.GetValueSerializer<TValue>();
    private readonly IValueSerializer<TSurrogate> _ours = codecs.GetValueSerializer<TSurrogate>();

    /// <summary>Lazy, because the surrogate's codecs cannot be used while Orleans still constructs them.</summary>
    private Strategy Chosen => field ??= Choose();

    public void WriteField<TBufferWriter>(
        ref Writer<TBufferWriter> writer, uint fieldIdDelta, Type? expectedType, TValue value)
        where TBufferWriter : IBufferWriter<byte>
    {
        ReferenceCodec.MarkValueField(writer.Session);
        writer.WriteStartObject(fieldIdDelta, expectedType, typeof(TValue));
        if (Chosen.AddsFieldZero)
        {
            WriteFieldZero(ref writer, value);
        }

        if (Chosen.WritesOurLayout)
        {
            var surrogate = converter.ConvertToSurrogate(value);
            _ours.Serialize(ref writer, ref surrogate);
        }
        else
        {
            _registered.Serialize(ref writer, ref value);
        }

        writer.WriteEndObject();
    }

    public TValue ReadValue<TInput>(ref Reader<TInput> reader, Field field)
    {
        field.EnsureWireTypeTagDelimited();
        ReferenceCodec.MarkValueField(reader.Session);
        if (Chosen.HasNoOwnConverter || IsOfRelease05(ref reader))
        {
            return ReadOurLayout(ref reader);
        }

        if (Chosen.AddsFieldZero && wireTypes.Contains((WireType)reader.PeekByte()))
        {
            _ = ReadFieldZero(ref reader, reader.ReadFieldHeader());
        }

        var objects = reader.Session.ReferencedObjects;
        var firstId = objects.CurrentReferenceId + 1;
        var value = default(TValue);
        _registered.Deserialize(ref reader, ref value);
        return value.Equals(default) && SkippedEveryField(objects, firstId)
            ? throw ValueSurrogates.Unreadable(typeof(TValue).Name)
            : value;
    }

    protected abstract void WriteFieldZero<TBufferWriter>(ref Writer<TBufferWriter> writer, TValue value)
        where TBufferWriter : IBufferWriter<byte>;

    protected abstract TSurrogate ReadFieldZero<TInput>(ref Reader<TInput> reader, Field field);

    /// <summary>Whether an object's only field, which has one of our wire types, was written by release 0.5.</summary>
    /// <param name="reader">A reader at that field, which stays there.</param>
    /// <param name="lookalike">A sample of the application that has such a field too, if there is one.</param>
    protected abstract bool IsOurField<TInput>(ref Reader<TInput> reader, byte[]? lookalike);

    /// <summary>Orleans records a marker for each field that a serializer does not know.</summary>
    private static bool SkippedEveryField(ReferencedObjectCollection objects, uint firstId)
    {
        var id = firstId;
        while (objects.TryGetReferencedObject(id) is UnknownFieldMarker)
        {
            id++;
        }

        return id > firstId && id > objects.CurrentReferenceId;
    }

    private bool IsOfRelease05<TInput>(ref Reader<TInput> reader) =>
        wireTypes.Contains((WireType)reader.PeekByte())
        && FieldLookahead.HasOnly(ref reader, wireTypes)
        && IsOurField(ref reader, Chosen.Lookalike);

    /// <summary>Unlike a generated serializer, this also skips the fields that follow a record's parameters.</summary>
    private TValue ReadOurLayout<TInput>(ref Reader<TInput> reader)
    {
        var field = reader.ReadFieldHeader();
        var value = converter.ConvertFromSurrogate(
            field is { HasFieldId: true, FieldIdDelta: 0 } ? ReadFieldZero(ref reader, field) : default);
        for (field = reader.ReadFieldHeader(); !field.IsEndObject; field = reader.ReadFieldHeader())
        {
            if (!field.IsEndBaseFields)
            {
                reader.ConsumeUnknownField(field);
            }
        }

        return value;
    }

    private Strategy Choose()
    {
        var surrogate = _registered.GetType().GenericTypeArguments is [_, var second, _] ? second : typeof(TValue);
        if (surrogate == typeof(TSurrogate))
        {
            return new(HasNoOwnConverter: true);
        }

        var sessions = codecs.Services.GetRequiredService<SerializerSessionPool>();
        var layout = new SurrogateLayout(codecs, sessions, surrogate);
        var written = samples.Select(layout.FieldsOf).OfType<byte[]>().ToList();
        if (written.Count == 0 && layout.EmptyFields() is { } empty)
        {
            written.Add(empty);
        }

        // Our converter is registered only if the application's comes later, in which case release 0.5 used that too.
        var wasIgnored = !codecs.Services.GetRequiredService<IOptions<TypeManifestOptions>>().Value.Converters
            .Contains(converter.GetType());
        var addsFieldZero = wasIgnored && layout.LeavesFieldZeroFree(written);
        return new(
            AddsFieldZero: addsFieldZero,
            WritesOurLayout: wasIgnored && !addsFieldZero && samples.All(IsOurLayoutAsRecord),
            Lookalike: written.Find(sample => layout.HasOnlyFieldZero(sample, wireTypes)));

        // A record's serializer does not miss the end of its parameters, which release 0.5 cannot skip.
        bool IsOurLayoutAsRecord(TValue sample) =>
            layout.FieldsOf(sample) is [.. var parameters, FieldLookahead.EndOfParameters, _]
            && parameters.SequenceEqual(layout.FieldsOf(converter.ConvertToSurrogate(sample)).AsSpan(..^1));
    }

    private sealed record Strategy(
        bool HasNoOwnConverter = false,
        bool AddsFieldZero = false,
        bool WritesOurLayout = false,
        byte[]? Lookalike = null);
}
