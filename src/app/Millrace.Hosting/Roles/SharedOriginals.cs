using System.ComponentModel.DataAnnotations;
using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Core.Identity;
using Millrace.Originals;
using Millrace.Storage;
using Millrace.Storage.S3;

namespace Millrace.Hosting.Roles;

/// <summary>Registers the bucket in which several regions store their tenants' originals.</summary>
internal static class SharedOriginals
{
    private const string BucketSection = SharedOriginalsOptions.Section + ":S3";
    private const int IdBytes = 16;

    /// <summary>Registers a <see cref="SharedOriginalsStore"/> if <c>Storage:Originals</c> is configured.</summary>
    public static void Add(IServiceCollection services, IConfiguration configuration)
    {
        if (!configuration.GetSection(SharedOriginalsOptions.Section).Exists()) return;
        services.AddMetrics().AddSettings<SharedOriginalsOptions>();
        services.AddSingleton<IValidateOptions<SharedOriginalsOptions>>(new BucketValidator(configuration));
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton<StorageMetrics>();
        services.AddKeyedSingleton(BucketSection, (provider, _) => new S3ObjectStore(
            Options.Create(ReadBucket(configuration)), provider.GetRequiredService<StorageMetrics>(),
            provider.GetRequiredService<TimeProvider>(), () => new Guid(RandomNumberGenerator.GetBytes(IdBytes)),
            RandomNumberGenerator.GetInt32(int.MaxValue)));
        services.AddSingleton(provider => new SharedOriginalsStore(
            provider.GetRequiredKeyedService<S3ObjectStore>(BucketSection),
            provider.GetRequiredService<IOptions<SharedOriginalsOptions>>().Value.Region));
        services.AddSingleton<IHostedService>(
            provider => ActivatorUtilities.CreateInstance<S3LifecycleCheck>(provider, FindBucket(provider)!));
    }

    /// <summary>Returns the shared bucket, or null if none is configured.</summary>
    public static S3ObjectStore? FindBucket(IServiceProvider services) =>
        services.GetKeyedService<S3ObjectStore>(BucketSection);

    private static S3ObjectStoreOptions ReadBucket(IConfiguration configuration) =>
        configuration.GetSection(BucketSection).Read<S3ObjectStoreOptions>() ?? new();

    private sealed class BucketValidator(IConfiguration configuration) : IValidateOptions<SharedOriginalsOptions>
    {
        public ValidateOptionsResult Validate(string? name, SharedOriginalsOptions options) =>
            new SettingsValidator<S3ObjectStoreOptions>().Validate(name, ReadBucket(configuration)) is
            { Failed: true } result
                ? ValidateOptionsResult.Fail($"The settings under {BucketSection} are invalid. {result.FailureMessage}")
                : ValidateOptionsResult.Success;
    }
}

/// <summary>
/// Settings for a bucket of originals that regions share. Configuration section: <c>Storage:Originals</c>. The bucket
/// itself is configured under <c>Storage:Originals:S3</c>. By default, each region uses its own object store.
/// </summary>
public sealed record SharedOriginalsOptions : IValidatableObject
{
    public const string Section = "Storage:Originals";

    /// <summary>
    /// Name of the Millrace region in which the shared bucket is located. A tenant whose allowed regions do not include
    /// this region stores its originals in the object store of the region that it calls. Required with a shared bucket.
    /// </summary>
    public string Region { get; init; } = "";

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        if (!RegionNames.IsValid(Region))
            yield return new("Region: specify the name of the region in which the bucket of originals is located.");
    }
}
