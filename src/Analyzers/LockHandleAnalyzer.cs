using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace LockActors.Analyzers;

/// <summary>Reports mistakes with the handle that an acquire or a resume returns. It looks at one method, and assumes
/// that a handle which leaves that method is treated correctly.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class LockHandleAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor Unchecked = new(
        "LOCKACTORS003",
        "Check whether the lock was acquired",
        "'{0}' returns null if it does not get the lock, and this code then runs without it. Check the result for "
        + "null.",
        "Reliability",
        DiagnosticSeverity.Info,
        isEnabledByDefault: true);

    private static readonly DiagnosticDescriptor NotAwaited = Lifetime(
        "'{0}' is not awaited, so this code runs without the lock. Write 'await using var handle = await ...'.");

    private static readonly DiagnosticDescriptor Abandoned = Lifetime(
        "The handle from '{0}' is neither disposed of nor kept, so the garbage collector decides when the lock is "
        + "released. Declare it with 'await using', or store it in a field.");

    private static readonly DiagnosticDescriptor ReleasedAfterSave = Lifetime(
        "The handle is disposed of right after '{0}', which releases the saved lock. Call 'DetachAsync' instead, or "
        + "store the handle in a field.");

    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
        ImmutableArray.Create(Unchecked, NotAwaited, Abandoned, ReleasedAfterSave);

    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterOperationAction(Analyze, OperationKind.Invocation);
    }

    private static DiagnosticDescriptor Lifetime(string message) => new(
        "LOCKACTORS005",
        "Keep a lock's handle for as long as the lock is needed",
        message,
        "Reliability",
        DiagnosticSeverity.Info,
        isEnabledByDefault: true);

    private static void Analyze(OperationAnalysisContext context)
    {
        var call = (IInvocationOperation)context.Operation;
        if (call.TargetMethod.LockResultType() is not { Name: "ILockHandle" or "LockSet" } type)
        {
            return;
        }

        var handle = new CallResult(call);
        if (handle is { IsAwaited: true, IsIgnored: true } && call.IsExpectedToThrow())
        {
            return;
        }

        if (!handle.IsAwaited)
        {
            Report(NotAwaited, handle.IsIgnored ? call : null);
        }
        else if (type.NullableAnnotation == NullableAnnotation.Annotated && RunsUnchecked(call, handle))
        {
            Report(Unchecked, call);
        }
        else if (handle.UsingScope is null && handle.Uses.All(OnlyBorrows))
        {
            Report(Abandoned, call);
        }
        else
        {
            Report(ReleasedAfterSave, CallsOn(handle, "SaveAsync").FirstOrDefault(save => IsLastWork(save, handle)));
        }

        void Report(DiagnosticDescriptor rule, IInvocationOperation? at)
        {
            if (at is not null)
            {
                context.ReportDiagnostic(Diagnostic.Create(rule, at.Syntax.GetLocation(), at.TargetMethod.Name));
            }
        }
    }

    /// <summary>Whether code relies on a handle that may be null. A null check that guards only the disposal does not
    /// protect the work before it, and a lock that is resumed only to release it needs no check.</summary>
    private static bool RunsUnchecked(IInvocationOperation call, CallResult handle)
    {
        if (!handle.Uses.All(static use => IgnoresNull(use) || HandleDisposal.IsGuardedBy(use)))
        {
            return false;
        }

        var isOnlyReleased = call.TargetMethod.Name == "TryResumeAsync"
            && (handle.UsingScope is not null || !handle.IsIgnored)
            && handle.Uses.All(static use => use.Parent is IUsingOperation);
        return !(isOnlyReleased || handle.Uses.Any(HandleDisposal.IsGuardedBy)) || WorksWhileHeld(call, handle);
    }

    private static bool WorksWhileHeld(IInvocationOperation call, CallResult handle)
    {
        var end = handle.Uses.Select(static use => use.Parent).Append(handle.UsingScope)
            .Max(static each => each?.Syntax.Span.End);
        return call.Root().Descendants().Any(each => IsWork(each) && !HandleDisposal.IsDisposal(each)
            && each is not IInvocationOperation { TargetMethod.Name: "ClearStateAsync" }
            && each.Syntax.SpanStart >= call.Syntax.Span.End && each.Syntax.SpanStart < end);
    }

    private static bool IgnoresNull(IOperation use) =>
        use.Parent is IInvocationOperation or IMemberReferenceOperation or IUsingOperation || IsFenced(use);

    /// <summary>Whether a use neither ends the handle nor passes it on.</summary>
    private static bool OnlyBorrows(IOperation use) => use.Parent switch
    {
        IInvocationOperation call => call.TargetMethod.Name is "RenewAsync" or "TryUpgradeAsync",
        IPropertyReferenceOperation read => read.Property is { IsIndexer: false, Name: not "Handles" },
        IIsPatternOperation test => test.Pattern.DescendantsAndSelf().All(static pattern =>
            pattern is not (IDeclarationPatternOperation or IRecursivePatternOperation { DeclaredSymbol: not null })),
        IBinaryOperation => true,
        _ => IsFenced(use),
    };

    private static bool IsFenced(IOperation use) =>
        use.Parent is IArgumentOperation { Parameter.ContainingSymbol: { Name: "FenceAsync" } method }
        && method.IsOfLockActors();

    private static IEnumerable<IInvocationOperation> CallsOn(CallResult handle, string method) =>
        handle.Uses.Select(static use => use.Parent).OfType<IInvocationOperation>()
            .Where(call => call.TargetMethod.Name == method);

    /// <summary>Whether at most the grain's state is written between a save and the handle's disposal. With other work
    /// in between, the save lets that work resume after a crash.</summary>
    private static bool IsLastWork(IInvocationOperation save, CallResult handle)
    {
        var statement = save.Statement();
        if (statement is ILoopOperation || statement.Parent is not IBlockOperation block)
        {
            return false;
        }

        var next = block.Operations.SkipWhile(each => each != statement).SelectMany(static each => each.Descendants())
            .FirstOrDefault(each => each != save && IsWork(each));
        return next is null
            ? block == handle.UsingScope
            : next.Statement() is IExpressionStatementOperation disposal && disposal.Parent == block
                && CallsOn(handle, "DisposeAsync").Contains(next);
    }

    private static bool IsWork(IOperation operation) => operation
        is IInvocationOperation { TargetMethod.Name: not ("WriteStateAsync" or "ConfigureAwait") }
        or IAwaitOperation { Operation: not IInvocationOperation };
}
