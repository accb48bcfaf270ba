using System.Globalization;
using System.Text.RegularExpressions;

namespace LockActors.Actors.Tests;

/// <summary>Shapes of lock keys as applications write them, each with its family.</summary>
internal static partial class KeyShapes
{
    private const string Small = "abcdefghijklmnopqrstuvwxyz";
    private const string Base58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";

    /// <summary>The shapes whose ids are recognized in a single key.</summary>
    public static readonly (string Shape, string Family)[] Spelled =
    [
        ("orders/{number}", "orders/*"),
        ("order:{number}:payment", "order:*:payment"),
        ("Order-{number}", "Order-*"),
        ("invoice{number}", "invoice*"),
        ("{guid}", "*"),
        ("cart_{guid}", "cart_*"),
        ("{guid}/checkout", "*/checkout"),
        ("blobs/{hex}/upload", "blobs/*/upload"),
        ("reports/{date}/daily", "reports/*/daily"),
        ("billing@{date}T03:00:00Z/turn", "billing@*/turn"),
        ("stock/{name}", "stock/*"),
        ("login:{email}", "login:*"),
        ("users/{email}/cart", "users/*/cart"),
        ("{email}:inbox", "*:inbox"),
        ("{email}", "*"),
        ("{name}%40example.com/profile", "*/profile"),
        ("{base58}", "*"),
        ("wallet:{base58}:nonce", "wallet:*:nonce"),
        ("cus_{base58}", "cus_*"),
        ("{base58}/transfer", "*/transfer"),
        ("run-{ulid}", "run-*"),
        ("https://{name}.example.com/{name}/{name}?page={number}", "https://*"),
        ("crawl:https://{name}.org/{path}", "crawl:https://*"),
        ("s3://{name}/{path}.csv", "s3://*"),
        ("ratelimit:10.0.{number}.7:login", "ratelimit:*:login"),
        ("sms:+49{number}:send", "sms:*:send"),
        ("api/v2/accounts/{number}", "api/v2/accounts/*"),
        ("Shop.Jobs.SendReminderJob:{number}", "Shop.Jobs.SendReminderJob:*"),
    ];

    /// <summary>The shapes with names, which only their variety shows to be ids.</summary>
    public static readonly (string Shape, string Family)[] Named =
    [
        ("import_{name}", "import_*"),
        ("sync-{name}", "sync-*"),
        ("report.{name}", "report.*"),
        ("{name}:orders:{number}", "*:orders:*"),
        ("tenants/{name}/invoices/{number}", "tenants/*/invoices/*"),
        ("/{name}/jobs/{number}", "/*/jobs/*"),
        ("{name}-backup", "*-backup"),
        ("publish-{name}-{name}-{name}", "publish-*"),
        ("com.shop.index.{name}", "com.shop.index.*"),
        ("Rebuild{Name}", "Rebuild*"),
        ("shard{digits}/leader/{number}", "shard*/leader/*"),
        ("repos/{name}/{name}/pulls/{number}", "repos/*/*/pulls/*"),
        ("export_{name}_{date}", "export_*"),
        ("cache|{name}|{name}", "cache|*"),
        ("deploy {name}", "deploy *"),
        ("mail:{{name}}:queue:{number}", "mail:{*:queue:*"),
    ];

    public static IEnumerable<(string Shape, string Family)> All => Spelled.Concat(Named);

    public static string KeyOf(string shape, Random random) => Placeholder().Replace(
        shape,
        match => match.Groups[1].Value switch
        {
            "number" => random.Next(100_000).ToString(CultureInfo.InvariantCulture),
            "digits" => random.Next(200).ToString(CultureInfo.InvariantCulture),
            "guid" => Guid.Parse(random.GetHexString(32)).ToString(),
            "hex" => random.GetHexString(40, lowercase: true),
            "date" => new DateOnly(2026, 1, 1).AddDays(random.Next(999)).ToString("O", CultureInfo.InvariantCulture),
            "email" => $"{Name(random)}.{Name(random)}{random.GetString("17", random.Next(2))}@{Name(random)}.com",
            "base58" => random.GetString(Base58, 32),
            "ulid" => "01" + random.GetString("0123456789ABCDEFGHJKMNPQRSTVWXYZ", 24),
            "path" => string.Join('/', Enumerable.Range(0, random.Next(1, 5)).Select(_ => Name(random))),
            "Name" => random.GetString(Small, 1).ToUpperInvariant() + Name(random),
            _ => Name(random),
        });

    private static string Name(Random random) => random.GetString(Small, random.Next(3, 9));

    [GeneratedRegex(@"\{(\w+)\}")]
    private static partial Regex Placeholder();
}
