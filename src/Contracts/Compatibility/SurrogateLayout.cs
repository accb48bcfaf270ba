using System.Buffers;
using System.Reflection;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Serializers;
using Orleans.Serialization.Session;
using Orleans.Serialization.WireProtocol;

namespace LockActors.Contracts;

/// <summary>Finds out which fields an application's converter writes, by serializing samples. The attributes of its
/// surrogate do not show that, because Orleans numbers the parameters of a record separately.</summary>
internal sealed class SurrogateLayout(ICodecProvider codecs, SerializerSessionPool sessions, Type surrogate)
{
    private const BindingFlags Members = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>Returns the fields of a value and the end of its object, or null if the converter rejects it.</summary>
    public byte[]? FieldsOf<T>(T value)
        where T : struct
    {
        using var session = sessions.GetSession();
        var buffer = new ArrayBufferWriter<byte>();
        var writer = Writer.Create(buffer, session);
        try
        {
            codecs.GetValueSerializer<T>().Serialize(ref writer, ref value);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // A converter may accept only the application's own values, such as keys with a tenant.
            return null;
        }

        writer.Commit();
        return [.. buffer.WrittenSpan, FieldLookahead.EndOfObject];
    }

    /// <summary>Returns the fields of an empty surrogate, which need no converter.</summary>
    public byte[]? EmptyFields() => (byte[]?)typeof(SurrogateLayout).GetMethod(nameof(FieldsOf))!
        .MakeGenericMethod(surrogate).Invoke(this, [null]);

    public bool HasOnlyFieldZero(byte[] sample, WireType[] wireTypes)
    {
        using var session = sessions.GetSession();
        var reader = Reader.Create(sample, session);
        return FieldLookahead.HasOnly(ref reader, wireTypes);
    }

    /// <summary>Whether no value begins with field 0. Samples prove nothing if default values are omitted.</summary>
    public bool LeavesFieldZeroFree(List<byte[]> samples) => NumbersAllFieldsFromOne()
        || (!surrogate.IsDefined(typeof(OmitDefaultMemberValuesAttribute))
            && samples.Count > 0
            && !samples.Exists(static sample => new Tag(sample[0]) is { HasExtendedWireType: false, FieldIdDelta: 0 }));

    /// <summary>Whether all field ids are at least 1. Release 0.6 wrote its own field 0 before exactly these
    /// surrogates.</summary>
    private bool NumbersAllFieldsFromOne() => surrogate.GetFields(Members).Length == surrogate.GetMembers(Members)
        .Count(static member => member.GetCustomAttribute<IdAttribute>() is { Id: > 0 });
}
