using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace LockActors.Analyzers;

/// <summary>Reports <c>grain.AcquireAsync(new() { Wait = ... })</c> if its result is not used. The compiler prefers the
/// grain's own method to the extension that takes <c>AcquireOptions</c>, and that method returns at once.</summary>
/// <remarks>A call that names <c>AcquireCall</c>, reads the result, or sets a property of the grain protocol is meant
/// for that protocol, and is not reported. Nor is one whose wait is zero.</remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class IgnoredAcquireAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor Rule = new(
        "LOCKACTORS001",
        "The call does not wait for the lock",
        "This call returns at once, and may not hold the lock, because 'new()' creates an AcquireCall. Write "
        + "'await using var handle = await grain.AcquireAsync(new AcquireOptions { ... })'.",
        "Reliability",
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true);

    private static readonly string[] ProtocolProperties = ["Hold", "Observer", "RequestId"];

    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = ImmutableArray.Create(Rule);

    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterOperationAction(Analyze, OperationKind.Invocation);
    }

    private static void Analyze(OperationAnalysisContext context)
    {
        var call = (IInvocationOperation)context.Operation;
        if (call.TargetMethod is { Name: "AcquireAsync", Parameters.Length: 1 } method
            && method.ContainingType.ToDisplayString() == "LockActors.Contracts.ILockGrain"
            && call.Arguments[0].Syntax is ArgumentSyntax { Expression: ImplicitObjectCreationExpressionSyntax created }
            && ExpectsToWait(created) && !WaitsForZero(call.Arguments[0]) && IsIgnored(call))
        {
            context.ReportDiagnostic(Diagnostic.Create(Rule, call.Syntax.GetLocation()));
        }
    }

    private static bool ExpectsToWait(ImplicitObjectCreationExpressionSyntax created)
    {
        var properties = created.Initializer?.Expressions.OfType<AssignmentExpressionSyntax>()
            .Select(static assignment => assignment.Left.ToString()).ToList() ?? [];
        return properties.Contains("Wait") && !properties.Intersect(ProtocolProperties).Any();
    }

    private static bool WaitsForZero(IOperation argument) => argument.Descendants().Any(static each =>
        each is ISimpleAssignmentOperation { Target: IPropertyReferenceOperation { Property.Name: "Wait" } } wait
        && IsZero(wait.Value));

    /// <summary>Whether a number or a <c>TimeSpan</c> is written as zero.</summary>
    private static bool IsZero(IOperation value) => value switch
    {
        IDefaultValueOperation or { ConstantValue: { HasValue: true, Value: 0 or 0L or 0d } } => true,
        IConversionOperation conversion => IsZero(conversion.Operand),
        IFieldReferenceOperation { Field: { Name: "Zero", ContainingType.Name: "TimeSpan" } } => true,
        IObjectCreationOperation created => created.Arguments.All(static each => IsZero(each.Value)),
        IInvocationOperation { Instance: null, TargetMethod.ContainingType.Name: "TimeSpan" } from =>
            from.Arguments.All(static each => IsZero(each.Value)),
        _ => false,
    };

    /// <summary>Whether the awaited result is dropped, or goes into a variable that is never read.</summary>
    private static bool IsIgnored(IOperation call)
    {
        var result = call;
        while (result.Parent is IAwaitOperation or IConversionOperation
            or IInvocationOperation { TargetMethod.Name: "ConfigureAwait" or "AsTask" })
        {
            result = result.Parent;
        }

        return result.Parent switch
        {
            IExpressionStatementOperation or ISimpleAssignmentOperation { Target: IDiscardOperation } => true,
            IVariableInitializerOperation { Parent: IVariableDeclaratorOperation variable } =>
                !RootOf(call).Descendants().OfType<ILocalReferenceOperation>()
                    .Any(use => SymbolEqualityComparer.Default.Equals(use.Local, variable.Symbol)),
            _ => false,
        };
    }

    private static IOperation RootOf(IOperation operation) =>
        operation.Parent is { } parent ? RootOf(parent) : operation;
}
