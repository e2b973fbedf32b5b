using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace Millrace.Client;

/// <summary>Registers <see cref="MillraceClient"/> and <see cref="ImageUrlBuilder"/>.</summary>
public static class MillraceServiceCollectionExtensions
{
    private const string Name = "Millrace";

    /// <summary>Registers the services with the options in the configuration section <c>Millrace</c>.</summary>
    /// <returns>A builder that configures the underlying <see cref="HttpClient"/>.</returns>
    public static IHttpClientBuilder AddMillrace(this IServiceCollection services) =>
        AddServices(services.AddOptions<MillraceOptions>().BindConfiguration(Name));

    /// <summary>Registers the services with options that are set in code.</summary>
    /// <returns>A builder that configures the underlying <see cref="HttpClient"/>.</returns>
    public static IHttpClientBuilder AddMillrace(this IServiceCollection services, Action<MillraceOptions> configure) =>
        AddServices(services.AddOptions<MillraceOptions>().Configure(configure));

    private static IHttpClientBuilder AddServices(OptionsBuilder<MillraceOptions> builder)
    {
        builder.Validate(
            options => (options.BaseUrl ?? options.ImageBaseUrl) is { IsAbsoluteUri: true },
            "Set Millrace:BaseUrl to the server's URL, such as https://images.example.com.").ValidateOnStart();
        builder.Services.TryAddSingleton(provider => new ImageUrlBuilder(GetOptions(provider)));
        return builder.Services.AddHttpClient(Name)
            .ConfigurePrimaryHttpMessageHandler(() => MillraceClient.CreateHandler())
            .AddTypedClient((http, provider) =>
                new MillraceClient(GetOptions(provider), http, provider.GetService<TimeProvider>()));
    }

    private static MillraceOptions GetOptions(IServiceProvider provider) =>
        provider.GetRequiredService<IOptions<MillraceOptions>>().Value;
}
