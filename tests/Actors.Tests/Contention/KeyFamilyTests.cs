using LockActors.Monitoring;

namespace LockActors.Actors.Tests;

public sealed class KeyFamilyTests
{
    [Theory]
    [InlineData("orders/42", "orders/*")]
    [InlineData("stock/lamp", "stock/*")]
    [InlineData("stock:lamp", "stock:*")]
    [InlineData("/stock/lamp", "/stock/*")]
    [InlineData("carts/fa85f643-5717-4562-b3fc-2c963f66afa6", "carts/*")]
    [InlineData("fa85f643-5717-4562-b3fc-2c963f66afa6", "*")]
    [InlineData("cart-fa85f643-5717-4562-b3fc-2c963f66afa6", "cart-*")]
    [InlineData("invoice20261230", "invoice*")]
    [InlineData("reports/2026/12/30", "reports/*")]
    [InlineData("invoices@2026-12-30T03:00:00Z/turn", "invoices@*/turn")]
    [InlineData("orders/42/payment", "orders/*/payment")]
    [InlineData("tenants/7/orders/A-42", "tenants/*/orders/*")]
    [InlineData("t7/orders/42", "t7/orders/*")]
    [InlineData("api/v2/users/ada", "api/v2/users/*")]
    [InlineData("migration", "migration")]
    [InlineData("users/ann@example.com/cart", "users/*/cart")]
    [InlineData("ann@163.com:inbox", "*:inbox")]
    [InlineData("users/ann@example.com/*", "users/*")]
    [InlineData("users/ann@example.com*/cart", "users/*/cart")]
    [InlineData("wallet/dkRtWqPzHmAxYbNcFeGu/nonce", "wallet/*/nonce")]
    [InlineData("SQLServerBackup/GetUserById/7", "SQLServerBackup/GetUserById/*")]
    [InlineData("SyncCRMToERP", "SyncCRMToERP")]
    [InlineData("ExportPDFToAWS/7", "ExportPDFToAWS/*")]
    [InlineData("EC2ToS3/7", "EC2ToS3/*")]
    [InlineData("jobs/ExportPDFReportToAWSBucket/7", "jobs/ExportPDFReportToAWSBucket/*")]
    [InlineData("S3UploadCoordinator/7", "S3UploadCoordinator/*")]
    [InlineData("job:7:https://example.com/a", "job:*:https://*")]
    public void Key_IsInItsFamily(string key, string family) => Assert.Equal(family, KeyFamily.Of(key));

    [Theory]
    [InlineData("restock/lamp", "restock")]
    [InlineData("s3upload/42", "s3upload")]
    [InlineData("billing@node-7/4242-1f3a", "billing")]
    [InlineData("worker-3", "worker")]
    [InlineData("worker3", "worker")]
    [InlineData("web-7d9f8b6c4d-x2k9p", "web")]
    [InlineData("42", "42")]
    public void Holder_IsInItsGroup(string holder, string group) =>
        Assert.Equal(group, HolderGroup.Of(HolderName.Parse(holder)).ToString());

    [Fact]
    public void Family_OfAnyKey_IsValidTextAndOnlyUnderPrefixesOfThatKey()
    {
        foreach (var key in RandomKeys())
        {
            foreach (var family in PatternsOf(key))
            {
                Assert.InRange(family.Length, 1, KeyFamily.MaxLength);
                Assert.Equal(family, string.Concat(family.EnumerateRunes()));
                Assert.StartsWith(family.Split('*')[0], key, StringComparison.Ordinal);
            }
        }
    }

    [Fact]
    public void Family_OfAnyPattern_IsThatPattern()
    {
        foreach (var key in RandomKeys())
        {
            Assert.Equal((key, KeyFamily.Of(key)), (key, KeyFamily.Of(KeyFamily.Of(key))));
        }
    }

    [Fact]
    public void Family_AfterAnyPrefixOfItsKey_ContinuesThatKey()
    {
        var buffer = new char[KeyFamily.MaxLength];
        foreach (var key in RandomKeys().Where(static each => each.Length < 40))
        {
            for (var length = 0; length <= key.Length; length++)
            {
                var rest = KeyFamily.Of(key, buffer, length, out var afterPrefix)[afterPrefix..].ToString();

                Assert.StartsWith(rest.Split('*')[0], key[length..], StringComparison.Ordinal);
            }
        }
    }

    private static IEnumerable<string> RandomKeys()
    {
        var random = new Random(1);
        string[] parts =
        [
            "/", "/", ":", "*", "7", "2026", "ab", "v2", "-", "\U0001F512", "deadbeef", "orders", "@", ".", "://",
            "Xy", "QZ", "%40",
        ];
        return Enumerable.Range(0, 20_000)
            .Select(at => string.Concat(random.GetItems(parts, random.Next(1, at % 2 == 0 ? 8 : 150))));
    }

    private static IEnumerable<string> PatternsOf(string key)
    {
        var family = KeyFamily.Of(key);
        return KeyFamilyPart.FindIn(family, new KeyFamilyPart[KeyFamilyPart.MaxCount]).ToArray()
            .Select(part => part.Generalize(family, new char[family.Length]).ToString()).Append(family);
    }
}
