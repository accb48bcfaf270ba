using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace LockActors.Analyzers;

/// <summary>Recognizes code that does nothing with a handle but end it.</summary>
internal static class HandleDisposal
{
    public static bool IsDisposal(IOperation operation) =>
        operation is IInvocationOperation { TargetMethod.Name: "DisposeAsync" or "Dispose" or "ReleaseAsync" };

    /// <summary>Whether a use of a handle is a null check that decides only whether the handle is disposed of.
    /// </summary>
    public static bool IsGuardedBy(IOperation use) => use.Parent switch
    {
        IConditionalAccessOperation access => OnlyDisposes([access.WhenNotNull]),
        IIsPatternOperation or IBinaryOperation when use.Parent.Parent is IConditionalOperation
        {
            WhenFalse: null,
        } check => OnlyDisposes(ReturnsAtOnce(check.WhenTrue) ? check.StatementsAfter() : [check.WhenTrue]),
        _ => false,
    };

    private static bool ReturnsAtOnce(IOperation branch) =>
        (branch is IBlockOperation { Operations.Length: 1 } block ? block.Operations[0] : branch)
            is IReturnOperation { ReturnedValue: null };

    private static bool OnlyDisposes(IEnumerable<IOperation> code)
    {
        var all = code.SelectMany(static each => each.DescendantsAndSelf()).ToList();
        return all.Any(IsDisposal) && all.All(static each => IsDisposal(each) || each
            is IBlockOperation or IExpressionStatementOperation or IAwaitOperation or IConversionOperation
            or ILocalReferenceOperation or IConditionalAccessInstanceOperation or IArgumentOperation
            or { ConstantValue.HasValue: true } or IDefaultValueOperation
            or IInvocationOperation { TargetMethod.Name: "ConfigureAwait" });
    }
}
