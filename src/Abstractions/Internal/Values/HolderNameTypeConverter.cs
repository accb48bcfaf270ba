using System.ComponentModel;
using System.Globalization;

namespace LockActors;

/// <summary>Lets configuration binding convert a string to a holder name.</summary>
internal sealed class HolderNameTypeConverter : TypeConverter
{
    public override bool CanConvertFrom(ITypeDescriptorContext? context, Type sourceType) =>
        sourceType == typeof(string) || base.CanConvertFrom(context, sourceType);

    public override object? ConvertFrom(ITypeDescriptorContext? context, CultureInfo? culture, object value) =>
        value is string text ? new HolderName { Value = text } : base.ConvertFrom(context, culture, value);
}
