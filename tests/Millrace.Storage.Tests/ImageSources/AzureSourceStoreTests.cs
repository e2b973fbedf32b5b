using System.ComponentModel.DataAnnotations;
using Azure.Storage.Blobs;
using Millrace.Engines.Azurite;
using Millrace.Storage.ImageSources.AzureBlobs;
using Millrace.Storage.ImageSources.Buckets;

namespace Millrace.Storage.Tests.ImageSources;

[Trait("Suite", "engines")]
public sealed class AzureSourceStoreTests(AzureSourceStoreTests.Emulator azurite)
    : BucketStoreContract, IClassFixture<AzureSourceStoreTests.Emulator>
{
    protected override string AccessDeniedCode => "AuthorizationPermissionMismatch";

    [Theory]
    [InlineData("https://account.example", null, true)]
    [InlineData(null, "AccountName=account", true)]
    [InlineData(null, null, false)]
    [InlineData("https://account.example", "AccountName=account", false)]
    [InlineData("ftp://account.example", null, false)]
    public void Options_RequireEitherEndpointOrConnectionString(string? endpoint, string? connection, bool isValid)
    {
        var options = new AzureSourceOptions
        {
            Containers = ["photos"],
            Endpoint = endpoint is null ? null : new(endpoint),
            ConnectionString = connection,
        };

        Assert.Equal(isValid, !options.Validate(new ValidationContext(options)).Any());
    }

    protected override Task<Uri> GetEndpointAsync() => Task.FromResult(azurite.Server.Endpoint);

    protected override BucketSourceStore Connect(Uri endpoint, string bucket, bool isAuthorized = true) =>
        new AzureSourceStore(new()
        {
            Containers = [bucket],
            ConnectionString = AzuriteServer.CreateConnectionString(
                endpoint, isAuthorized ? AzuriteServer.AccountKey : "d3Jvbmc="),
        });

    protected override Task PutAsync(string key, string content) =>
        azurite.Container.GetBlobClient(key).UploadAsync(BinaryData.FromString(content), overwrite: true, Cancel);

    /// <summary>The Azurite server that the tests of this class share.</summary>
    public sealed class Emulator : IAsyncLifetime
    {
        public AzuriteServer Server { get; } = new();

        public BlobContainerClient Container => new(AzuriteServer.CreateConnectionString(Server.Endpoint), Bucket);

        public async ValueTask InitializeAsync()
        {
            await Server.StartAsync();
            await Container.CreateAsync();
        }

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }
}
