using LockActors.Wire;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace LockActors.Server.Requests;

/// <summary>Wraps a request so that routing sees a dash in place of the lock key, which is read from the raw request
/// target. The key's position depends on the application's path base, so the path is recomputed whenever that
/// changes.</summary>
internal sealed class KeyMaskingRequestFeature : IHttpRequestFeature
{
    private readonly IHttpRequestFeature _sent;
    private readonly LockKeyPathLocator _servers;
    private readonly (string Base, string Path) _original;
    private string _path;
    private string? _dashed;

    private KeyMaskingRequestFeature(IHttpRequestFeature sent, LockKeyPathLocator servers)
    {
        _sent = sent;
        _servers = servers;
        _original = (sent.PathBase, sent.Path);
        _path = sent.Path;
        Read();
    }

    /// <summary>The key, when the request names a lock of a mapped server.</summary>
    public RawLockKey? Key { get; private set; }

    /// <summary>The part of the path after the key, with its slash; empty if the path ends with the key.</summary>
    public string Verb { get; private set; } = "";

    public string Path
    {
        get => _path;
        set
        {
            _sent.Path = value;
            Read();
        }
    }

    public string PathBase
    {
        get => _sent.PathBase;
        set
        {
            _sent.PathBase = value;
            Read();
        }
    }

    public string Method
    {
        get => _sent.Method;
        set
        {
            _sent.Method = value;
            Read();
        }
    }

    public string Protocol
    {
        get => _sent.Protocol;
        set => _sent.Protocol = value;
    }

    public string Scheme
    {
        get => _sent.Scheme;
        set => _sent.Scheme = value;
    }

    public string QueryString
    {
        get => _sent.QueryString;
        set => _sent.QueryString = value;
    }

    public string RawTarget
    {
        get => _sent.RawTarget;
        set => _sent.RawTarget = value;
    }

    public IHeaderDictionary Headers
    {
        get => _sent.Headers;
        set => _sent.Headers = value;
    }

    public Stream Body
    {
        get => _sent.Body;
        set => _sent.Body = value;
    }

    public static bool MayNameALock(string? target) =>
        target?.Contains(RawLockKey.Root + "/", StringComparison.OrdinalIgnoreCase) == true;

    public static void Watch(HttpContext context, IHttpRequestFeature request, LockKeyPathLocator servers)
    {
        var keyed = new KeyMaskingRequestFeature(request, servers);
        context.Features.Set<IHttpRequestFeature>(keyed);
        context.Features.Set(keyed);
    }

    /// <summary>Whether a request reads the health probe lock, which every API key may do.</summary>
    public static bool IsHealthProbe(HttpContext context) =>
        context.Features.Get<KeyMaskingRequestFeature>() is { Verb: "", Key: { Error: null } raw }
        && raw.Key == LockKey.HealthProbe;

    /// <summary>The key of a request; null when it names no lock.</summary>
    public static RawLockKey? KeyOf(HttpContext context) => context.Features.Get<KeyMaskingRequestFeature>()?.Key;

    private void Read()
    {
        Key = null;
        Verb = "";
        _path = _sent.Path;
        if (IsRewritten())
        {
            return;
        }

        var path = PathOf(_sent.RawTarget);
        var at = _servers.KeyIn(path, _sent.PathBase, out var start);
        if (at >= 0
            && RawLockKey.Find(path.AsSpan(at), _sent.Method, _sent.Headers[LockKeyHeader.Name], out var verb)
                is { } key)
        {
            _dashed = $"{Uri.UnescapeDataString(path.AsSpan(start..at))}-{verb}";
            Key = key;
            Verb = verb;
            _path = _dashed;
        }
    }

    /// <summary>Whether the application has rewritten the path. Moving a part of it to the path base does not count,
    /// nor does restoring the value that it read here.</summary>
    private bool IsRewritten() =>
        _sent.Path != _original.Path
        && _sent.PathBase + _sent.Path != _original.Base + _original.Path
        && _sent.Path != _dashed;

    private static string PathOf(string target)
    {
        var question = target.IndexOf('?', StringComparison.Ordinal);
        var path = question < 0 ? target : target[..question];
        var scheme = path.StartsWith('/') ? -1 : path.IndexOf("://", StringComparison.Ordinal);
        var start = scheme < 0 ? 0 : path.IndexOf('/', scheme + 3);
        return start < 0 ? "" : path[start..];
    }
}
