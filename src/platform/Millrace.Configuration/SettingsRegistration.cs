using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Millrace.Configuration;

/// <summary>
/// Registers settings. An options record declares its configuration section with
/// <c>public const string Section</c>. That constant also adds its properties to the catalog of known settings.
/// </summary>
public static class SettingsRegistration
{
    /// <summary>The name of the constant that declares the section.</summary>
    public const string SectionField = "Section";

    /// <summary>
    /// Binds an options record to its section and validates it at startup with
    /// <see cref="SettingsValidator{TOptions}"/>. Safe to call more than once.
    /// </summary>
    /// <exception cref="InvalidOperationException">The record does not declare its section.</exception>
    public static IServiceCollection AddSettings<TOptions>(this IServiceCollection services)
        where TOptions : class
    {
        var section = FindSection(typeof(TOptions)) ?? throw new InvalidOperationException(
            $"{typeof(TOptions).Name} must declare 'public const string {SectionField}'.");

        // Binding twice would append the items of a list twice.
        if (services.Any(service => service.ImplementationType == typeof(SettingsValidator<TOptions>))) return services;
        services.AddSingleton<IValidateOptions<TOptions>, SettingsValidator<TOptions>>();
        services.AddOptions<TOptions>().ValidateOnStart().Configure<IConfiguration>((options, configuration) =>
            SettingsBinder.Normalize(configuration.GetSection(section), typeof(TOptions)).Bind(options));
        return services;
    }

    /// <summary>
    /// Requires at startup that the file in a setting exists, unless the path is empty. A record's own rules must not
    /// read files, because <c>millrace config check</c> can run on another machine.
    /// </summary>
    public static IServiceCollection RequireFile<TOptions>(
        this IServiceCollection services, string setting, Func<TOptions, string> getPath)
        where TOptions : class =>
        services.AddSingleton<IValidateOptions<TOptions>>(new FileValidator<TOptions>(setting, getPath));

    /// <summary>Returns the section that a type declares, or null if the type is not an options record.</summary>
    public static string? FindSection(Type type) =>
        type.GetField(SectionField, BindingFlags.Public | BindingFlags.Static) is { IsLiteral: true } field
            ? field.GetRawConstantValue() as string
            : null;

    private sealed class FileValidator<TOptions>(string setting, Func<TOptions, string> getPath)
        : IValidateOptions<TOptions>
        where TOptions : class
    {
        public ValidateOptionsResult Validate(string? name, TOptions options) =>
            getPath(options) is { Length: > 0 } path && !File.Exists(path)
                ? ValidateOptionsResult.Fail($"{setting}: the file '{path}' does not exist.")
                : ValidateOptionsResult.Success;
    }
}
