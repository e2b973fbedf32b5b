using System.ComponentModel.DataAnnotations;
using System.Reflection;
using Microsoft.Extensions.Options;

namespace Millrace.Configuration;

/// <summary>
/// Validates the attributes on an options record's properties, and its <see cref="IValidatableObject"/> rules.
/// </summary>
/// <remarks>
/// The framework's <c>ValidateDataAnnotations</c> skips <see cref="IValidatableObject"/> when an attribute fails, so
/// an operator would see only some of the errors.
/// </remarks>
public sealed class SettingsValidator<TOptions> : IValidateOptions<TOptions>
    where TOptions : class
{
    public ValidateOptionsResult Validate(string? name, TOptions options)
    {
        var failures = new ValidateOptionsResultBuilder();
        foreach (var property in typeof(TOptions).GetProperties(BindingFlags.Public | BindingFlags.Instance))
            failures.AddResults(ValidateProperty(options, property));
        if (options is IValidatableObject rules) failures.AddResults(rules.Validate(new ValidationContext(options)));
        return failures.Build();
    }

    private static List<ValidationResult> ValidateProperty(TOptions options, PropertyInfo property)
    {
        List<ValidationResult> failures = [];
        var rules = property.GetCustomAttributes<ValidationAttribute>().ToList();
        if (rules.Count == 0) return failures;
        var context = new ValidationContext(options)
        {
            MemberName = property.Name,
            DisplayName = $"{typeof(TOptions).Name}.{property.Name}",
        };
        Validator.TryValidateValue(property.GetValue(options), context, failures, rules);
        return failures;
    }
}
