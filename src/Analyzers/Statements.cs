using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace LockActors.Analyzers;

/// <summary>Finds the code around an operation.</summary>
internal static class Statements
{
    /// <summary>The statement that contains an operation, and stands directly in a block.</summary>
    public static IOperation Statement(this IOperation operation) =>
        operation.Parent is { } parent and not IBlockOperation ? parent.Statement() : operation;

    /// <summary>The explicit statements that follow a statement in its block.</summary>
    public static IEnumerable<IOperation> StatementsAfter(this IOperation statement) =>
        statement.Parent is IBlockOperation block
            ? block.Operations.SkipWhile(each => each != statement).Skip(1).Where(static each => !each.IsImplicit)
            : [];

    /// <summary>The whole body of the member that contains an operation.</summary>
    public static IOperation Root(this IOperation operation) => operation.Parent?.Root() ?? operation;
}
