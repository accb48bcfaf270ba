using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace LockActors.Analyzers;

/// <summary>What the calling method does with the result of an asynchronous call.</summary>
internal sealed class CallResult
{
    private readonly List<IOperation> _uses = [];

    public CallResult(IInvocationOperation call)
    {
        IOperation value = call;
        while (value.Parent is IAwaitOperation or IConversionOperation
            or IInvocationOperation { TargetMethod.Name: "ConfigureAwait" or "AsTask" })
        {
            value = value.Parent;
            IsAwaited |= value is IAwaitOperation;
        }

        switch (value.Parent)
        {
            case IExpressionStatementOperation or ISimpleAssignmentOperation { Target: IDiscardOperation }:
                break;
            case IUsingOperation statement:
                UsingScope = statement.Body;
                break;
            case IVariableInitializerOperation { Parent: IVariableDeclaratorOperation variable }:
                UsingScope = variable.Parent?.Parent?.Parent switch
                {
                    IUsingOperation statement => statement.Body,
                    IUsingDeclarationOperation declaration => declaration.Parent,
                    _ => null,
                };
                AddReads(variable.Symbol, call);
                break;
            case ISimpleAssignmentOperation
            {
                Target: ILocalReferenceOperation { Local: { IsRef: false } local },
                Parent: IExpressionStatementOperation,
            }:
                IsAssigned = true;
                AddReads(local, call);
                break;
            default:
                _uses.Add(value);
                break;
        }
    }

    /// <summary>Whether the result is the call's value, and not its task.</summary>
    public bool IsAwaited { get; }

    /// <summary>Whether the result goes into a variable that was declared earlier.</summary>
    public bool IsAssigned { get; }

    /// <summary>The block at whose end a <c>using</c> disposes of the result, if any.</summary>
    public IOperation? UsingScope { get; }

    /// <summary>The expressions that yield the result. The parent of each consumes it.</summary>
    public IReadOnlyList<IOperation> Uses => _uses;

    /// <summary>Whether the result is dropped, or goes into a variable that is never read.</summary>
    public bool IsIgnored => _uses.Count == 0;

    private void AddReads(ILocalSymbol variable, IOperation call)
    {
        _uses.AddRange(call.Root().Descendants().OfType<ILocalReferenceOperation>()
            .Where(use => SymbolEqualityComparer.Default.Equals(use.Local, variable))
            .Where(static use => (use.Parent as ISimpleAssignmentOperation)?.Target != use)
            .Select(static use => use.Parent as IConversionOperation ?? (IOperation)use));
    }
}
