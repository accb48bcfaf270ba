namespace LockActors.Simulation.Swarm;

/// <summary>Runs the turns of one activation. They exclude each other, because the thread pool has one thread.
/// </summary>
internal sealed class TurnScheduler(GrainActivation activation) : TaskScheduler, IWorkItemScheduler
{
    /// <summary>The scheduler whose turn is running, if any.</summary>
    [field: ThreadStatic]
    public static TurnScheduler? Running { get; private set; }

    public GrainActivation Activation => activation;

    public Task RunAsync(Func<Task> turn) =>
        Task.Factory.StartNew(turn, CancellationToken.None, TaskCreationOptions.None, this).Unwrap();

    void IWorkItemScheduler.QueueTask(Task task) => task.Start(this);

    public void QueueAction(Action action) => throw new NotSupportedException();

    public void QueueAction(Action<object> action, object state) => throw new NotSupportedException();

    protected override void QueueTask(Task task) => ThreadPool.UnsafeQueueUserWorkItem(
        static turn =>
        {
            Running = turn.Scheduler;
            turn.Scheduler.TryExecuteTask(turn.Task);
            Running = null;
        },
        (Scheduler: this, Task: task),
        preferLocal: false);

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) =>
        Running == this && !taskWasPreviouslyQueued && TryExecuteTask(task);

    protected override IEnumerable<Task> GetScheduledTasks() => [];
}
