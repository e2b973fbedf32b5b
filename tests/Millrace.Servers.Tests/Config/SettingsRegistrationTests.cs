using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Configuration;

namespace Millrace.Servers.Tests.Config;

[Trait("Suite", "quick")]
public sealed class SettingsRegistrationTests
{
    [Fact]
    public void AddSettings_CalledTwice_BindsListItemsOnce()
    {
        using var provider = CreateServices(("Sample:Hosts:0", "a"))
            .AddSettings<SampleOptions>().AddSettings<SampleOptions>().BuildServiceProvider();

        Assert.Equal(["a"], provider.GetRequiredService<IOptions<SampleOptions>>().Value.Hosts);
    }

    [Fact]
    public async Task AddSettings_WhenAnAttributeAndARuleBothFail_ReportsBothAtStartup()
    {
        using var provider = CreateServices(("Sample:Count", "0")).AddSettings<SampleOptions>().BuildServiceProvider();

        var thrown = await Assert.ThrowsAsync<OptionsValidationException>(
            () => provider.GetRequiredService<IAsyncStartupValidator>()
                .ValidateAsync(TestContext.Current.CancellationToken));

        Assert.Collection(
            thrown.Failures,
            failure => Assert.Contains("SampleOptions.Count", failure, StringComparison.Ordinal),
            failure => Assert.Contains("Hosts", failure, StringComparison.Ordinal));
    }

    [Fact]
    public void AddSettings_WithoutASectionConstant_NamesTheType()
    {
        var thrown = Assert.Throws<InvalidOperationException>(() => CreateServices().AddSettings<Uri>());

        Assert.Contains(nameof(Uri), thrown.Message, StringComparison.Ordinal);
    }

    private static IServiceCollection CreateServices(params (string Key, string? Value)[] settings) =>
        new ServiceCollection().AddSingleton<IConfiguration>(
            new ConfigurationBuilder().AddInMemoryCollection(settings.ToDictionary()).Build());

    private sealed record SampleOptions : IValidatableObject
    {
        public const string Section = "Sample";

        [Range(1, 10)]
        public int Count { get; init; } = 1;

        public IReadOnlyList<string> Hosts { get; init; } = [];

        public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) =>
            Hosts.Count == 0 ? [new("Hosts must not be empty.")] : [];
    }
}
