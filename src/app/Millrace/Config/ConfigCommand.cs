using System.CommandLine;
using Millrace.Hosting;
using Millrace.Hosting.Roles;
using Millrace.Hosting.SingleServer;
using Millrace.Roles;

namespace Millrace.Config;

/// <summary>
/// <c>millrace config</c>: what settings a role would have, where each comes from, and what is wrong with them. It
/// starts nothing.
/// </summary>
internal static class ConfigCommand
{
    private static readonly Option<FileInfo?> SettingsFile = RoleOptions.SettingsFile();

    private static readonly Option<DirectoryInfo?> Data = new("--data")
    {
        Description = "Folder of a server on this machine, whose millrace.json is read.",
    };

    private static readonly Option<bool> Given = new("--given")
    {
        Description = "Only what somebody has set, without the defaults.",
    };

    public static Command Create()
    {
        var show = Act("show", "Tells every setting, its value and where that comes from; secrets are not told.", Show);
        show.Add(Given);
        return new Command("config", "Shows and checks settings, without starting anything.")
        {
            show, Act("check", "Names every setting that nobody reads, or whose value cannot be used.", Check),
        };
    }

    private static Command Act(
        string name, string description, Action<ParseResult, IReadOnlyList<GivenSetting>> tell)
    {
        var command = new Command(name, description) { SettingsFile, Data };
        command.SetAction((parsed, _) => RoleHost.GuardAsync(() => Task.FromResult(Run(parsed, tell))));
        return command;
    }

    private static int Run(ParseResult parsed, Action<ParseResult, IReadOnlyList<GivenSetting>> tell)
    {
        var given = GivenSetting.Read(Read(parsed));
        tell(parsed, given);
        return Settings.Failures(given) is { Count: > 0 } failures ? RoleHost.Refuse([.. failures]) : ExitCode.Done;
    }

    private static ConfigurationManager Read(ParseResult parsed)
    {
        var settings = Settings.Builder().Configuration;
        if (parsed.GetValue(SettingsFile) is { } file) Settings.AddFile(settings, file.FullName);
        if (parsed.GetValue(Data) is not { } data) return settings;
        if (!data.Exists) throw new InvalidDataException($"--data: there is no folder '{data.FullName}'.");
        Settings.AddFile(settings, DataFolder.SettingsOf(data.FullName), isOptional: true);
        return settings;
    }

    private static void Show(ParseResult parsed, IReadOnlyList<GivenSetting> given)
    {
        var lines = SettingsTable.Of(given, withDefaults: !parsed.GetValue(Given));
        foreach (var line in lines) Console.Out.WriteLine(line);
    }

    private static void Check(ParseResult parsed, IReadOnlyList<GivenSetting> given)
    {
        if (Settings.Failures(given).Count > 0) return;
        var count = SettingsTable.Of(given, withDefaults: false).Count;
        Console.Out.WriteLine($"{count} settings are given, and all are well.");
    }
}
