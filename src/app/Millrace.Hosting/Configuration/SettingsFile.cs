using System.Globalization;
using Microsoft.Extensions.Configuration.Json;
using Millrace.Core.Numbers;

namespace Millrace.Hosting.Configuration;

/// <summary>A JSON file that contains only Millrace's settings.</summary>
internal sealed class SettingsFile : JsonConfigurationSource
{
    /// <summary>The absolute path of the file.</summary>
    public required string FullPath { get; init; }

    public override IConfigurationProvider Build(IConfigurationBuilder builder)
    {
        EnsureDefaults(builder);
        return new Provider(this);
    }

    /// <summary>Accepts whole numbers such as 5e7 and 2000.0 for integers, and null for a default text.</summary>
    private sealed class Provider(SettingsFile file) : JsonConfigurationProvider(file)
    {
        public override void Load(Stream stream)
        {
            base.Load(stream);
            foreach (var (key, text) in Data.ToList())
            {
                if (KnownSettings.Find(key) is { } known) Data[key] = Normalize(known, text);
            }
        }

        private static string? Normalize(KnownSetting known, string? text)
        {
            if (text is null) return known.Default as string;
            if (known.Type != typeof(int) && known.Type != typeof(long)) return text;
            if (TypedNumber.Parse(text) is not { IsSuccess: true, Value: var number }) return text;
            return decimal.IsInteger(number) ? number.ToString("0", CultureInfo.InvariantCulture) : text;
        }
    }
}
