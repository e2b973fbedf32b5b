using System.Text.Json.Nodes;

namespace Millrace.Harness.Running;

/// <summary>Builds the JSON settings files of a region's roles.</summary>
internal static class RegionSettings
{
    /// <summary>Returns the test settings, which all roles share, as JSON.</summary>
    /// <param name="engines">The region's external services, which must be running.</param>
    public static string Build(RegionOptions options, RegionEngines engines)
    {
        var settings = new JsonObject { ["Metering"] = Metering(options) };
        if (options.TracesTickets)
        {
            settings["Logging"] = new JsonObject
            {
                ["LogLevel"] = new JsonObject { ["Millrace.Tickets"] = "Debug" },
            };
        }
        if (engines.Store is { } store) settings["Storage"] = store.Settings;
        else if (options.SharedFiles) settings["Storage"] = Files(options.ObjectsPath);
        if (engines.Ledger is { } ledger) settings["Ledger"] = ledger.Settings;
        settings["Outbound"] = Outbound(options);
        return settings.ToJsonString();
    }

    /// <summary>Returns a role's packaged settings with this region's paths and addresses.</summary>
    /// <param name="name">The name of the process, which selects its state directory.</param>
    public static JsonNode ReadPackaged(RegionOptions options, RegionEngines engines, string role, string name)
    {
        var settings = ShippedSettings.Read(options, role, options.Folder, Path.Combine(options.UsageFolder, name))
            .WithStores(engines);
        if (role is "edge" or "webhooks") settings["Outbound"] = Outbound(options);
        return settings;
    }

    /// <summary>Returns the settings for a file object store in the given directory.</summary>
    public static JsonObject Files(string folder) =>
        new() { ["Kind"] = "Files", ["Files"] = new JsonObject { ["Folder"] = folder } };

    // Allows connections to the webhook receivers and source servers.
    private static JsonObject Outbound(RegionOptions options) =>
        new() { ["AllowHttp"] = true, ["AllowedNetworks"] = new JsonArray($"{options.EarHost}/32") };

    private static JsonObject Metering(RegionOptions options)
    {
        var metering = new JsonObject
        {
            ["Enabled"] = options.HasStore,
            ["Folder"] = options.UsageFolder,
        };
        if (!options.HasLedger) return metering;
        // Ship frequently so that kills hit every step of shipping.
        (metering["BatchInterval"], metering["SegmentInterval"]) = ("00:00:01", "00:00:02");
        return metering;
    }
}
