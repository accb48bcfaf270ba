using System.Globalization;
using System.Reflection;

namespace LockActors.Server.OpenApi;

/// <summary>A route's handler method, with the added attribute that makes NSwag skip the route. Unlike other
/// generators, NSwag puts every API group into the application's document, and looks for that attribute only on the
/// method. <c>ExcludeFromDescription</c> would also empty the documents named <c>lockactors</c>.</summary>
internal sealed class MethodHiddenFromNSwag(MethodInfo handler) : MethodInfo
{
    public override string Name => handler.Name;

    public override Type? DeclaringType => handler.DeclaringType;

    public override Type? ReflectedType => handler.ReflectedType;

    public override Module Module => handler.Module;

    public override int MetadataToken => handler.MetadataToken;

    public override MethodAttributes Attributes => handler.Attributes;

    public override RuntimeMethodHandle MethodHandle => handler.MethodHandle;

    public override Type ReturnType => handler.ReturnType;

    public override ParameterInfo ReturnParameter => handler.ReturnParameter;

    public override ICustomAttributeProvider ReturnTypeCustomAttributes => handler.ReturnTypeCustomAttributes;

    public override object[] GetCustomAttributes(bool inherit) => GetCustomAttributes(typeof(Attribute), inherit);

    public override object[] GetCustomAttributes(Type attributeType, bool inherit) => attributeType == typeof(Attribute)
        ? (Attribute[])[.. Attribute.GetCustomAttributes(handler, inherit), new SwaggerIgnoreAttribute()]
        : handler.GetCustomAttributes(attributeType, inherit);

    public override IList<CustomAttributeData> GetCustomAttributesData() => handler.GetCustomAttributesData();

    public override bool IsDefined(Type attributeType, bool inherit) => handler.IsDefined(attributeType, inherit);

    public override ParameterInfo[] GetParameters() => handler.GetParameters();

    public override Type[] GetGenericArguments() => handler.GetGenericArguments();

    public override MethodInfo GetBaseDefinition() => handler.GetBaseDefinition();

    public override MethodImplAttributes GetMethodImplementationFlags() => handler.GetMethodImplementationFlags();

    public override object? Invoke(
        object? obj, BindingFlags invokeAttr, Binder? binder, object?[]? parameters, CultureInfo? culture) =>
        handler.Invoke(obj, invokeAttr, binder, parameters, culture);

    public override string? ToString() => handler.ToString();

    /// <summary>The attribute that makes NSwag skip a route. NSwag recognizes this attribute by its name, in any
    /// namespace. Swashbuckle obeys only its own type.</summary>
    [AttributeUsage(AttributeTargets.Method)]
    private sealed class SwaggerIgnoreAttribute : Attribute;
}
