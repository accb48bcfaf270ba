using LockActors.Actors.Monitoring;
using LockActors.Monitoring;

namespace LockActors.Redis;

/// <summary>Creates the kinds of findings that several subjects share.</summary>
internal sealed class FindingFactory(string server, string subject)
{
    public LoggedFinding Fact(string fact) => new(subject, StoreFindingLevel.Info, log => log.StoreFact(server, fact));

    public LoggedFinding Hidden(string what, string advice) =>
        new(subject, StoreFindingLevel.Unknown, log => log.StoreFactHidden(server, what, advice));

    public LoggedFinding NotChecked(string cause) =>
        new(subject, StoreFindingLevel.Unknown, log => log.StoreNotChecked(server, cause));

    public LoggedFinding CannotServe(string cause, string remedy, bool isLoggedElsewhere = false) =>
        new(subject, StoreFindingLevel.Error, log => log.CannotServe(server, cause, remedy))
        {
            IsLoggedElsewhere = isLoggedElsewhere,
        };
}
