using System.ComponentModel;
using System.Globalization;

namespace LockActors.Silo.Settings;

/// <summary>Lets the configuration binder read a <see cref="DurationText"/>.</summary>
internal sealed class DurationConverter : TypeConverter
{
    public override bool CanConvertFrom(ITypeDescriptorContext? context, Type sourceType) =>
        sourceType == typeof(string);

    public override object ConvertFrom(ITypeDescriptorContext? context, CultureInfo? culture, object value) =>
        DurationText.ParseSetting((string)value)
        ?? throw new FormatException($"'{value}' is not a time with a unit.");
}
