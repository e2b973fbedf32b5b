using System.Security.Cryptography;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Millrace.Management.Operators;

namespace Millrace.Management.Tests.Operators;

/// <summary>
/// Verifies that only unexpired operator tokens from the configured issuer and audience are accepted.
/// </summary>
public sealed class OidcTokenValidatorTests : IAsyncLifetime
{
    private static readonly string[] Several = ["millrace-viewer", "millrace-owner", "x"];

    private LocalIssuer _issuer = null!;

    public async ValueTask InitializeAsync() => _issuer = await LocalIssuer.StartAsync();

    public ValueTask DisposeAsync() => _issuer.DisposeAsync();

    [Theory]
    [InlineData("millrace-viewer", OperatorRole.Viewer)]
    [InlineData("millrace-operator", OperatorRole.Operator)]
    [InlineData("millrace-owner", OperatorRole.Owner)]
    public async Task Find_WhenTheClaimIsAString_ReturnsThatRole(string role, OperatorRole expected)
    {
        using var operators = CreateValidator();

        var found = await FindAsync(operators, _issuer.Token(role));

        Assert.Equal(new Operator("oidc:anna", expected), found);
    }

    [Fact]
    public async Task Find_WhenTheClaimListsSeveralRoles_ReturnsTheHighest()
    {
        using var operators = CreateValidator();

        var found = await FindAsync(operators, _issuer.Token(Several));

        Assert.Equal(OperatorRole.Owner, found?.Role);
    }

    [Fact]
    public async Task Find_WhenTheClaimIsNested_FollowsThePath()
    {
        using var operators = CreateValidator(options => options with { RolesClaim = "realm_access.roles" });

        var found = await FindAsync(operators, _issuer.Token(
            new Dictionary<string, object> { ["roles"] = Several[..1] }, rolesClaim: "realm_access"));

        Assert.Equal(OperatorRole.Viewer, found?.Role);
    }

    [Theory]
    [InlineData("https://shop.example.com/roles", "https://shop.example.com/roles")]
    [InlineData("https://shop.example.com/app.roles", "https://shop.example.com/app")]
    [InlineData("cognito:groups", "cognito:groups")]
    public async Task Find_WhenTheClaimNameContainsDots_ReturnsTheRole(string setting, string claim)
    {
        using var operators = CreateValidator(options => options with { RolesClaim = setting });
        object roles = setting == claim ? Several[..1] : new Dictionary<string, object> { ["roles"] = Several[..1] };

        var found = await FindAsync(operators, _issuer.Token(roles, rolesClaim: claim));

        Assert.Equal(OperatorRole.Viewer, found?.Role);
    }

    [Theory]
    [InlineData(LocalIssuer.Audience, true)]
    [InlineData("another", false)]
    public async Task Find_WithoutAnAudience_MatchesTheClientId(string client, bool isKnown)
    {
        using var operators = CreateValidator();

        Assert.Equal(isKnown, await FindAsync(operators, _issuer.Token(client: client)) is not null);
    }

    [Fact]
    public async Task Find_WithoutAKnownRole_ReturnsNull()
    {
        using var operators = CreateValidator();

        Assert.Null(await FindAsync(operators, _issuer.Token("admin")));
        Assert.Null(await FindAsync(operators, _issuer.Token(1)));
        Assert.Null(await FindAsync(operators, _issuer.Token(rolesClaim: "groups")));
    }

    [Fact]
    public async Task Find_WhenAudienceIssuerOrLifetimeIsInvalid_ReturnsNull()
    {
        using var operators = CreateValidator();

        Assert.Null(await FindAsync(operators, _issuer.Token(audience: "another")));
        Assert.Null(await FindAsync(operators, _issuer.Token(issuer: "https://example.org")));
        Assert.Null(await FindAsync(operators, _issuer.Token(
            expires: TimeProvider.System.GetUtcNow().UtcDateTime - TimeSpan.FromMinutes(1))));
    }

    [Fact]
    public async Task Find_WithAnInvalidSignature_ReturnsNull()
    {
        using var operators = CreateValidator();
        using var strange = RSA.Create(2048);
        var token = _issuer.Token();

        Assert.Null(await FindAsync(operators, _issuer.Token(credentials: LocalIssuer.Credentials(strange, "first"))));
        Assert.Null(await FindAsync(operators, _issuer.Token(credentials: _issuer.PublicKeyAsSecret())));
        Assert.Null(await FindAsync(operators, Unsigned(token)));
        Assert.Null(await FindAsync(operators, "not a token"));
    }

    [Fact]
    public async Task Find_WhenTheIssuerHasNewKeys_FetchesThem()
    {
        using var operators = CreateValidator();
        Assert.NotNull(await FindAsync(operators, _issuer.Token()));

        _issuer.Rotate("second");
        var start = TimeProvider.System.GetTimestamp();
        while (await FindAsync(operators, _issuer.Token()) is null)
        {
            Assert.True(
                TimeProvider.System.GetElapsedTime(start) < TimeSpan.FromSeconds(30),
                "The new signing key was never fetched.");
            await Task.Delay(
                TimeSpan.FromMilliseconds(100), TimeProvider.System, TestContext.Current.CancellationToken);
        }
    }

    [Fact]
    public async Task Find_WithManyUnknownKeyIds_LimitsRequestsToTheIssuer()
    {
        using var operators = CreateValidator();
        using var strange = RSA.Create(2048);

        for (var i = 0; i < 50; i++)
            await FindAsync(operators, _issuer.Token(credentials: LocalIssuer.Credentials(strange, $"none-{i}")));

        Assert.InRange(_issuer.KeyFetchCount, 1, 10);
    }

    [Fact]
    public async Task Find_WhenTheIssuerIsUnreachable_ReturnsNull()
    {
        var token = _issuer.Token();
        using var operators = CreateValidator();
        await _issuer.DisposeAsync();

        Assert.Null(await FindAsync(operators, token));
    }

    [Fact]
    public async Task Find_WithoutAConfiguredIssuer_ReturnsNull()
    {
        using var operators = CreateValidator(_ => new OidcOptions());

        Assert.Null(await FindAsync(operators, _issuer.Token()));
    }

    [Theory]
    [InlineData("groups", "ops", true)]
    [InlineData("groups", "anna", false)]
    [InlineData("oid", "0f3a", true)]
    [InlineData("email", "anna@example.org", false)]
    public async Task Find_WithListsOfMembers_AcceptsGroupsAndIdsButNoUnverifiedAddress(
        string claim, string value, bool isMember)
    {
        using var operators = CreateValidator(options => options with
        {
            Owners = new() { Groups = ["ops"], Users = ["0f3a", "anna@example.org"] },
        });

        var found = await FindAsync(operators, _issuer.Token(value, rolesClaim: claim));

        Assert.Equal(isMember ? OperatorRole.Owner : null, found?.Role);
    }

    [Theory]
    [InlineData("hd=example.org", "hd", "example.org", true)]
    [InlineData("hd=example.org", "hd", "example.com", false)]
    [InlineData("hd=example.org", "other", "example.org", false)]
    [InlineData("hd=example.org hd=example.com", "hd", "example.com", true)]
    [InlineData("hd=example.org amr=mfa", "hd", "example.org", false)]
    [InlineData("email_verified=true", "email_verified", true, true)]
    [InlineData("email_verified=true", "email_verified", false, false)]
    public async Task Find_WithRequiredClaims_NeedsOneValueOfEach(
        string required, string claim, object value, bool isAccepted)
    {
        using var operators = CreateValidator(
            options => options with { Owners = new() { Users = ["anna"] }, RequiredClaims = required.Split(' ') });

        Assert.Equal(isAccepted, await FindAsync(operators, _issuer.Token(value, rolesClaim: claim)) is not null);
    }

    [Theory]
    [InlineData("hd=example.org", true)]
    [InlineData("hd", false)]
    [InlineData("hd=", false)]
    public void Validate_WithARequiredClaim_NeedsANameAndAValue(string entry, bool isValid)
    {
        var options = new OidcOptions { Issuer = _issuer.Address, Audience = "millrace", RequiredClaims = [entry] };

        Assert.Equal(isValid, !options.Validate(new(options)).Any());
    }

    private static async Task<Operator?> FindAsync(OidcTokenValidator operators, string token) =>
        (await operators.FindAsync(token)).Operator;

    private OidcTokenValidator CreateValidator(Func<OidcOptions, OidcOptions>? change = null)
    {
        var options = new OidcOptions { Issuer = _issuer.Address, Audience = LocalIssuer.Audience };
        return new OidcTokenValidator(
            Options.Create(change is null ? options : change(options)), NullLogger<OidcTokenValidator>.Instance);
    }

    private static string Unsigned(string token)
    {
        var header = Microsoft.IdentityModel.Tokens.Base64UrlEncoder.Encode("""{"alg":"none","typ":"JWT"}""");
        return $"{header}.{token.Split('.')[1]}.";
    }
}
