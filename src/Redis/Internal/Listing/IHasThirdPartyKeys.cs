namespace LockActors.Redis;

/// <summary>A lease store whose locks third-party Redis clients may hold too.</summary>
internal interface IHasThirdPartyKeys
{
    ThirdPartyKeys ThirdPartyKeys { get; }
}
