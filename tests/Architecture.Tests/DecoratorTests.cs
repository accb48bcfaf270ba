using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace LockActors.Architecture.Tests;

/// <summary>A decorator is a class that implements an interface, and takes one in a constructor. The compiler does not
/// report a missing member that has a default implementation.</summary>
public sealed class DecoratorTests
{
    private static readonly string[] Decorated = ["ILockClient", "ILockService", "ILeaseStore", "ILockMonitor"];

    [Fact]
    public void Decorators_OfTheProduct_ForwardEveryMember()
    {
        var types = Repository.SourceFiles.Where(static file => file.IsUnder("src"))
            .SelectMany(static file => file.Syntax.DescendantNodes().OfType<TypeDeclarationSyntax>())
            .ToLookup(static type => type.Identifier.Text);

        var missing =
            from contract in Decorated
            from type in types
            where Decorates(type, contract)
            from member in MembersOf(types[contract])
            where !MembersOf(type).Any(own => own.Signature == member.Signature && Forwards(own))
            select $"{type.Key}.{member.Signature}";

        // Forwarding this one would move elections over FakeLocks to its clock, which released tests do not advance.
        Assert.Equal("RecordingLockClient.GetService(Type)", string.Join('\n', missing));
    }

    private static bool Decorates(IEnumerable<TypeDeclarationSyntax> parts, string contract) =>
        parts.SelectMany(static part => part.BaseList?.Types ?? []).Any(type => $"{type}" == contract)
        && parts.SelectMany(static part => part.Members.OfType<ConstructorDeclarationSyntax>()
                .Select(static constructor => constructor.ParameterList).Append(part.ParameterList))
            .SelectMany(static list => list?.Parameters ?? []).Any(parameter => $"{parameter.Type}" == contract);

    private static bool Forwards(Member member) => member.Syntax.DescendantNodes()
        .OfType<MemberAccessExpressionSyntax>().Any(access => access.Name.Identifier.Text == member.Name);

    private static IEnumerable<Member> MembersOf(IEnumerable<TypeDeclarationSyntax> parts) =>
        parts.SelectMany(static part => part.Members).Select(static member => member switch
        {
            MethodDeclarationSyntax method => new Member(
                method.Identifier.Text,
                $"({string.Join(", ", method.ParameterList.Parameters.Select(static each => each.Type))})",
                method),
            PropertyDeclarationSyntax property => new Member(property.Identifier.Text, "", property),
            _ => null,
        }).OfType<Member>();

    private sealed record Member(string Name, string Parameters, SyntaxNode Syntax)
    {
        public string Signature => Name + Parameters;
    }
}
