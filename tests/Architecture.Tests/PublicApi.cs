using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace LockActors.Architecture.Tests;

/// <summary>An assembly's public surface as text: a type a block, a member a line, in order.</summary>
internal static class PublicApi
{
    private const SymbolDisplayMiscellaneousOptions Miscellaneous = SymbolDisplayMiscellaneousOptions.UseSpecialTypes
        | SymbolDisplayMiscellaneousOptions.IncludeNullableReferenceTypeModifier;

    private static readonly SymbolDisplayFormat TypeFormat = new(
        typeQualificationStyle: SymbolDisplayTypeQualificationStyle.NameAndContainingTypesAndNamespaces,
        genericsOptions: SymbolDisplayGenericsOptions.IncludeTypeParameters
            | SymbolDisplayGenericsOptions.IncludeTypeConstraints | SymbolDisplayGenericsOptions.IncludeVariance,
        miscellaneousOptions: Miscellaneous);

    private static readonly SymbolDisplayFormat MemberFormat = new(
        typeQualificationStyle: SymbolDisplayTypeQualificationStyle.NameAndContainingTypesAndNamespaces,
        genericsOptions: SymbolDisplayGenericsOptions.IncludeTypeParameters
            | SymbolDisplayGenericsOptions.IncludeTypeConstraints,
        memberOptions: SymbolDisplayMemberOptions.IncludeParameters | SymbolDisplayMemberOptions.IncludeType
            | SymbolDisplayMemberOptions.IncludeModifiers | SymbolDisplayMemberOptions.IncludeAccessibility
            | SymbolDisplayMemberOptions.IncludeConstantValue | SymbolDisplayMemberOptions.IncludeRef,
        parameterOptions: SymbolDisplayParameterOptions.IncludeType | SymbolDisplayParameterOptions.IncludeName
            | SymbolDisplayParameterOptions.IncludeDefaultValue | SymbolDisplayParameterOptions.IncludeParamsRefOut
            | SymbolDisplayParameterOptions.IncludeExtensionThis,
        propertyStyle: SymbolDisplayPropertyStyle.ShowReadWriteDescriptor,
        miscellaneousOptions: Miscellaneous);

    /// <summary>Reads the metadata of a built library without loading it.</summary>
    public static IAssemblySymbol Read(string library)
    {
        var path = Repository.FullPath(
            $"artifacts/bin/LockActors.{library}/{Repository.Configuration}/LockActors.{library}.dll");
        var folder = Path.GetDirectoryName(path)!;
        var platform = ((string?)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES") ?? "").Split(Path.PathSeparator);
        var others = Directory.GetFiles(folder, "*.dll").Where(file => file != path).Concat(platform)
            .DistinctBy(Path.GetFileName).Select(file => MetadataReference.CreateFromFile(file));
        var reference = MetadataReference.CreateFromFile(path);
        var compilation = CSharpCompilation.Create("PublicApi", references: [reference, .. others]);
        return (IAssemblySymbol)compilation.GetAssemblyOrModuleSymbol(reference)!;
    }

    /// <summary>Only the members without a body, which each type that implements or derives must have.</summary>
    public static string DescribeAbstract(IAssemblySymbol assembly) =>
        string.Concat(Types(assembly)
            .Select(static type => Describe(type, type.GetMembers().Where(static member => member.IsAbstract)))
            .Prepend($"# {assembly.Name}\n"));

    public static string Describe(IAssemblySymbol assembly) =>
        string.Concat(Types(assembly)
            .Select(static type => Describe(type, type.GetMembers()))
            .Concat(assembly.GetForwardedTypes().Select(
                static type => $"\nforwards {type.ToDisplayString(TypeFormat)}\n"))
            .Order(StringComparer.Ordinal).Prepend($"# {assembly.Name}\n"));

    public static IEnumerable<INamedTypeSymbol> Types(IAssemblySymbol assembly) =>
        AllTypes(assembly.GlobalNamespace).Where(IsWritten);

    private static IEnumerable<INamedTypeSymbol> AllTypes(INamespaceOrTypeSymbol container) =>
        container.GetMembers().SelectMany(member => member switch
        {
            INamespaceSymbol space => AllTypes(space),
            INamedTypeSymbol type => AllTypes(type).Prepend(type),
            _ => [],
        });

    /// <summary>Public to other assemblies, and from a hand rather than a generator.</summary>
    private static bool IsWritten(ISymbol symbol) =>
        IsVisible(symbol) && !IsGenerated(symbol)
        && (symbol.ContainingType is null || IsWritten(symbol.ContainingType));

    private static bool IsVisible(ISymbol symbol) => symbol.DeclaredAccessibility
        is Accessibility.Public or Accessibility.Protected or Accessibility.ProtectedOrInternal;

    private static bool IsGenerated(ISymbol symbol) =>
        symbol.GetAttributes().Any(attribute => attribute.AttributeClass?.Name
            is "GeneratedCodeAttribute" or "CompilerGeneratedAttribute" or "EmbeddedAttribute");

    private static string Describe(INamedTypeSymbol type, IEnumerable<ISymbol> all)
    {
        var members = all.Where(IsListed).Select(member => $"    {Line(member)}\n");
        return $"\n{Head(type)}\n{string.Concat(members.Order(StringComparer.Ordinal))}";
    }

    private static string Line(ISymbol member) => member.ToDisplayString(MemberFormat);

    private static bool IsListed(ISymbol member) =>
        IsVisible(member) && !IsGenerated(member) && member switch
        {
            INamedTypeSymbol => false,
            IMethodSymbol method => method.MethodKind is MethodKind.Ordinary or MethodKind.UserDefinedOperator
                or MethodKind.Conversion || (method.MethodKind == MethodKind.Constructor && !IsDefault(method)),
            _ => true,
        };

    private static bool IsDefault(IMethodSymbol constructor) =>
        constructor.Parameters.IsEmpty && constructor.ContainingType.IsValueType;

    private static string Head(INamedTypeSymbol type)
    {
        var bases = new[] { type.BaseType }.OfType<INamedTypeSymbol>()
            .Where(parent => type.TypeKind == TypeKind.Class && parent.SpecialType == SpecialType.None)
            .Concat(type.Interfaces.Where(one => one.DeclaredAccessibility != Accessibility.Internal))
            .Select(parent => parent.ToDisplayString(TypeFormat)).ToList();
        var list = bases.Count == 0 ? "" : $" : {string.Join(", ", bases)}";
        return $"{Modifiers(type)}{type.ToDisplayString(TypeFormat)}{list}";
    }

    private static string Modifiers(INamedTypeSymbol type)
    {
        var kind = type.TypeKind.ToString().ToLowerInvariant();
        var prefix = type switch
        {
            { TypeKind: TypeKind.Struct, IsReadOnly: true } => "readonly ",
            { TypeKind: not TypeKind.Class } => "",
            { IsStatic: true } => "static ",
            { IsAbstract: true } => "abstract ",
            { IsSealed: true } => "sealed ",
            _ => "",
        };
        return $"{prefix}{(type.IsRecord ? $"record {kind}" : kind)} ";
    }
}
