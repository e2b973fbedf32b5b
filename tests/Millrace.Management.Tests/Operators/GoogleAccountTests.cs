using System.Text.Json;
using Millrace.Management.Operators;

namespace Millrace.Management.Tests.Operators;

public sealed class GoogleAccountTests
{
    private const string Google = "https://accounts.google.com";

    [Theory]
    [InlineData(Google, "anna@example.org", null, false, false)]
    [InlineData(Google + "/", "anna@example.org", null, false, false)]
    [InlineData(Google, "anna@notgmail.com", null, false, false)]
    [InlineData(Google, "anna@example.org", "example.org", false, true)]
    [InlineData(Google, "anna@example.org", null, true, true)]
    [InlineData(Google, "anna@gmail.com", null, false, true)]
    [InlineData(Google, "anna@googlemail.com", null, false, true)]
    [InlineData("https://login.example.org", "anna@example.org", null, false, true)]
    public void Address_IdentifiesAUserOnlyIfGoogleManagesIt(
        string issuer, string email, string? hd, bool allowsPersonal, bool isAccepted)
    {
        var options = new OidcOptions
        {
            Issuer = issuer,
            Owners = new() { Users = [email] },
            AllowPersonalGoogleAccounts = allowsPersonal,
        };
        var claims = JsonSerializer.SerializeToElement(new { sub = "1", email, email_verified = true, hd });

        Assert.Equal(isAccepted, new OidcClaims(claims).ToOperator(options) is not null);
    }
}
