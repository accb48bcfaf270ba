using System.Text;

namespace LockActors.Client.Tests.Http;

/// <summary>Does to the path of a request what nginx does where <c>proxy_pass</c> has a path: undoes escapes, merges
/// slashes, goes the steps <c>.</c> and <c>..</c>, and escapes what is left.</summary>
internal sealed class TidyingProxy() : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
{
    private const string KeyHeader = "X-LockActors-Key";
    private readonly List<string> _sent = [];

    /// <summary>Whether the server behind it is of a release that does not know the header.</summary>
    public bool IsServerOld { get; init; }

    /// <summary>What went on to the server: methods and paths.</summary>
    public IReadOnlyList<string> Sent => _sent;

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var target = request.RequestUri!.OriginalString[request.RequestUri.GetLeftPart(UriPartial.Authority).Length..];
        var question = target.IndexOf('?', StringComparison.Ordinal);
        var (path, query) = question < 0 ? (target, "") : (target[..question], target[question..]);
        path = Tidy(Uri.UnescapeDataString(path));
        _sent.Add($"{request.Method} {path}");
        request.RequestUri = new Uri(
            request.RequestUri.GetLeftPart(UriPartial.Authority) + path + query,
            new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        if (IsServerOld)
        {
            request.Headers.Remove(KeyHeader);
        }

        return base.SendAsync(request, cancellationToken);
    }

    private static string Tidy(string path)
    {
        var steps = new List<string>();
        var left = path.Split('/');
        foreach (var step in left)
        {
            if (step == ".." && steps.Count > 0)
            {
                steps.RemoveAt(steps.Count - 1);
            }
            else if (step is not ("" or "." or ".."))
            {
                steps.Add(step);
            }
        }

        var tidy = new StringBuilder();
        foreach (var step in steps)
        {
            tidy.Append('/').Append(Uri.EscapeDataString(step));
        }

        return left[^1] is "" or "." or ".." ? $"{tidy}/" : tidy.ToString();
    }
}
