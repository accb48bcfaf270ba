namespace LockActors.Contracts;

/// <summary>Lets the lock exceptions cross a grain call with their type and data.</summary>
[RegisterConverter]
internal sealed class ExceptionSurrogates :
    IConverter<LockTimeoutException, LockExceptionSurrogate>,
    IConverter<LockDeadlockException, LockExceptionSurrogate>,
    IConverter<LockLostException, LockExceptionSurrogate>,
    IConverter<LockRejectedException, LockExceptionSurrogate>,
    IConverter<LockUnavailableException, LockExceptionSurrogate>
{
    public LockExceptionSurrogate ConvertToSurrogate(in LockTimeoutException value) =>
        LockExceptionSurrogate.Of(value) with
        {
            Text = value.Message,
            Waited = value.Waited,
            Holder = value.Holder is { } holder ? HolderView.Of(holder) : null,
            HeldOutsideFor = value.HeldOutsideFor,
        };

    public LockExceptionSurrogate ConvertToSurrogate(in LockDeadlockException value) =>
        LockExceptionSurrogate.Of(value) with
        {
            Waited = value.Waited,
            Cycle = [.. value.Cycle.Select(static link => (link.Key, link.Holder))],
        };

    public LockExceptionSurrogate ConvertToSurrogate(in LockLostException value) =>
        LockExceptionSurrogate.Of(value) with
        {
            Reason = value.Reason,
            Text = value.RenewalFailure,
            Inner = PortableException.Of(value.InnerException),
        };

    public LockExceptionSurrogate ConvertToSurrogate(in LockRejectedException value) =>
        LockExceptionSurrogate.Of(value) with { Field = value.Violation.Field, Text = value.Violation.Message };

    public LockExceptionSurrogate ConvertToSurrogate(in LockUnavailableException value) =>
        LockExceptionSurrogate.Of(value) with { Text = value.Detail };

    LockTimeoutException IConverter<LockTimeoutException, LockExceptionSurrogate>.ConvertFromSurrogate(
        in LockExceptionSurrogate surrogate) =>
        surrogate.Restore(new LockTimeoutException(surrogate.Key, surrogate.Waited, surrogate.Text ?? "")
        {
            Holder = surrogate.Holder?.ToSnapshot(),
            HeldOutsideFor = surrogate.HeldOutsideFor,
        });

    LockDeadlockException IConverter<LockDeadlockException, LockExceptionSurrogate>.ConvertFromSurrogate(
        in LockExceptionSurrogate surrogate) =>
        surrogate.Restore(new LockDeadlockException(
            surrogate.Key,
            surrogate.Waited,
            [.. (surrogate.Cycle ?? []).Select(static link => new DeadlockLink(link.Key, link.Holder))]));

    LockLostException IConverter<LockLostException, LockExceptionSurrogate>.ConvertFromSurrogate(
        in LockExceptionSurrogate surrogate) =>
        surrogate.Restore(new LockLostException(surrogate.Key, surrogate.Reason, surrogate.Inner, surrogate.Text));

    LockRejectedException IConverter<LockRejectedException, LockExceptionSurrogate>.ConvertFromSurrogate(
        in LockExceptionSurrogate surrogate) =>
        surrogate.Restore(new LockRejectedException(surrogate.Key, new(surrogate.Field ?? "", surrogate.Text ?? "")));

    LockUnavailableException IConverter<LockUnavailableException, LockExceptionSurrogate>.ConvertFromSurrogate(
        in LockExceptionSurrogate surrogate) =>
        surrogate.Restore(new LockUnavailableException(surrogate.Key, surrogate.Text));
}
