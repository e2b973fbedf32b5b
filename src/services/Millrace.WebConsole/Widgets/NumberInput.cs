using System.Globalization;
using Microsoft.AspNetCore.Components;
using Millrace.Core.Numbers;
using Millrace.Primitives;
using MudBlazor;

namespace Millrace.WebConsole.Widgets;

/// <summary>A number field that never guesses, rounds or clamps what was typed.</summary>
/// <typeparam name="T">An integer type or <see cref="decimal"/>, which can be nullable.</typeparam>
public sealed class NumberInput<T> : ParsedInput<T>
{
    // Prices are stored in millionths.
    private const int DecimalsMax = 6;

    private static readonly Type NumberType = Nullable.GetUnderlyingType(typeof(T)) ?? typeof(T);

    [Parameter] public decimal Min { get; set; }

    [Parameter] public decimal Max { get; set; } = NumberType == typeof(int) ? int.MaxValue : long.MaxValue;

    /// <summary>Whether the field may be empty, which reports null.</summary>
    [Parameter] public bool IsOptional { get; set; }

    protected override InputMode Keyboard => InputMode.@decimal;

    protected override string ToText(T value) =>
        value is null ? "" : TypedNumber.Format(Convert.ToDecimal(value, CultureInfo.InvariantCulture));

    protected override Result<Parsed, string> Parse(string text)
    {
        if (text.Length == 0) return IsOptional ? new Parsed(default!) : "Enter a number.";
        var number = TypedNumber.Parse(text);
        if (!number.IsSuccess) return number.Error;
        if (Check(number.Value) is { } error) return error;
        return new Parsed((T)Convert.ChangeType(number.Value, NumberType, CultureInfo.InvariantCulture));
    }

    private string? Check(decimal number)
    {
        if (number < Min) return $"Enter at least {TypedNumber.Format(Min)}.";
        if (number > Max) return $"Enter at most {TypedNumber.Format(Max)}.";
        if (NumberType != typeof(decimal) && !decimal.IsInteger(number)) return "Enter a whole number.";
        return Math.Round(number, DecimalsMax) == number ? null : $"Enter at most {DecimalsMax} decimal places.";
    }
}
