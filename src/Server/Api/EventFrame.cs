using System.Text;
using System.Text.Json;
using LockActors.Monitoring;
using LockActors.Server.Security;

namespace LockActors.Server.Api;

/// <summary>An event, serialized once for all streams.</summary>
internal sealed class EventFrame
{
    private byte[]? _forTenants;

    public EventFrame(LockEvent found, LockEventPosition position)
    {
        Event = found;
        Position = position;
        Id = Encoding.UTF8.GetBytes($"id: {position}\n");
        Body = Write(found);
    }

    public LockEvent Event { get; }

    /// <summary>The position of a reader that has seen this event and all before it.</summary>
    public LockEventPosition Position { get; }

    public byte[] Id { get; }

    public byte[] Body { get; }

    /// <summary>The body for API keys with prefixes, created lazily.</summary>
    public byte[] BodyForTenants => _forTenants ??= Write(Event.ForTenants());

    private static byte[] Write(LockEvent found)
    {
        var json = JsonSerializer.Serialize(found, MonitorJson.Default.LockEvent);
        return Encoding.UTF8.GetBytes($"event: {LockEventKindConverter.Of(found.Kind)}\ndata: {json}\n\n");
    }
}
