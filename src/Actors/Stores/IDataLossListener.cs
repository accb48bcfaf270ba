namespace LockActors.Actors;

/// <summary>The target of a handler of <see cref="ILeaseStore.MayHaveForgotten"/>. A store polls its server less
/// often while every handler has such a target, and none has anything to restore.</summary>
internal interface IDataLossListener
{
    /// <summary>Whether the listener has anything to write again after a data loss. False if it is enough to learn of a
    /// data loss before the next grant.</summary>
    bool HasDataToRestore { get; }
}
