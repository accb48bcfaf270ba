using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace LockActors.Analyzers;

/// <summary>Recognizes a call that a test expects to throw, such as an acquire that must time out. Such a call has no
/// result to check or to keep. It goes by the names that the usual test libraries share.</summary>
internal static class ExpectedException
{
    public static bool IsExpectedToThrow(this IInvocationOperation call)
    {
        var statement = call.Statement();
        if (statement is not IExpressionStatementOperation)
        {
            return false;
        }

        return (statement.StatementsAfter().FirstOrDefault(), statement.Parent?.Parent) switch
        {
            (IExpressionStatementOperation { Operation: IInvocationOperation { TargetMethod.Name: "Fail" } }, _) =>
                true,
            (null, IAnonymousFunctionOperation lambda) => IsAsserted(lambda) || IsAsserted(VariableOf(lambda), call),
            (null, ILocalFunctionOperation function) => IsAsserted(function.Symbol, call),
            _ => false,
        };
    }

    private static ILocalSymbol? VariableOf(IOperation value) => value.Parent switch
    {
        IDelegateCreationOperation or IConversionOperation or IVariableInitializerOperation => VariableOf(value.Parent),
        IVariableDeclaratorOperation variable => variable.Symbol,
        _ => null,
    };

    private static bool IsAsserted(ISymbol? function, IOperation inside) => function is not null
        && inside.Root().Descendants().Any(each =>
            SymbolEqualityComparer.Default.Equals(SymbolOf(each), function) && IsAsserted(each));

    private static ISymbol? SymbolOf(IOperation operation) => operation switch
    {
        ILocalReferenceOperation read => read.Local,
        IMethodReferenceOperation group => group.Method,
        _ => null,
    };

    /// <summary>Whether a function is an argument of an assertion, or begins a chain of calls that has one.</summary>
    private static bool IsAsserted(IOperation function) => function.Parent is { } parent and not IBlockOperation
        && ((parent is IInvocationOperation call && ExpectsException(call.TargetMethod.Name)) || IsAsserted(parent));

    private static bool ExpectsException(string method) =>
        method is "Catch" or "CatchAsync" or "Exception" or "ExceptionAsync"
        || method.StartsWith("Throw", StringComparison.Ordinal)
        || method.StartsWith("ShouldThrow", StringComparison.Ordinal);
}
