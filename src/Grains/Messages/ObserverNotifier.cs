using LockActors.Actors;
using LockActors.Contracts;
using LockActors.Engine;

namespace LockActors.Grains;

/// <summary>Pushes grants and recalls to the observers of callers.</summary>
internal static class ObserverNotifier
{
    /// <summary>Sends a one-way notification to the client. A dead client is detected by its missing confirmation, or
    /// by the expiry of its lease.</summary>
    public static void Push(in Answer answer, LockKey key, TimeProvider time)
    {
        var call = (AcquireCall)answer.Caller!;
        if (call.Observer is not { } observer)
        {
            return;
        }

        if (answer.Kind == AnswerKind.Recalled)
        {
            var lease = answer.Lease.ToBits();
            BackgroundWork.Watch(NotifyAsync(call, () => observer.OnRecalledAsync(lease)), static _ => { });
            return;
        }

        var notice = GrainMessageMapper.NoticeOf(Replies.ToGrant(answer, key), answer.Request, time) with
        {
            WaitedFor = call.WaitedFor,
        };
        BackgroundWork.Watch(NotifyAsync(call, () => observer.OnGrantedAsync(notice)), static _ => { });
    }

    /// <summary>Notifies a caller in its own request context, not in that of the call that caused the notification.
    /// </summary>
    private static async Task NotifyAsync(AcquireCall caller, Func<ValueTask> notify)
    {
        RequestContext.Clear();
        ContextEntries.Add(caller.Context);
        await notify();
    }
}
