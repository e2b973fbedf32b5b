using System.CommandLine;
using Millrace.Hosting;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Imgproxy;
using Millrace.Hosting.Roles;
using Millrace.Roles;

namespace Millrace.Config;

/// <summary>
/// The <c>millrace config</c> command, which shows and validates the effective settings without starting a role.
/// </summary>
internal static class ConfigCommand
{
    private static readonly Option<FileInfo?> SettingsFile = RoleOptions.SettingsFile();

    private static readonly Option<DirectoryInfo?> Data = new("--data")
    {
        Description = "Data directory of a server on this machine. Settings are read from millrace.json in this "
            + "directory.",
    };

    private static readonly Option<bool> Given = new("--given")
    {
        Description = "Show only explicitly configured settings, without defaults.",
    };

    public static Command Create()
    {
        var show = CreateSubcommand("show", "Shows each setting with its value and origin. Secrets are masked.", Show);
        show.Add(Given);
        return new Command("config", "Shows and validates settings without starting a service.")
        {
            show, CreateSubcommand("check", "Reports unknown settings and invalid values.", Check),
        };
    }

    private static Command CreateSubcommand(
        string name, string description, Action<ParseResult, IReadOnlyList<ConfiguredSetting>, bool> tell)
    {
        var command = new Command(name, description) { SettingsFile, Data, ImgproxyOption.Option };
        command.SetAction((parsed, _) => RoleHost.GuardAsync(() => Task.FromResult(Run(parsed, tell))));
        return command;
    }

    private static int Run(ParseResult parsed, Action<ParseResult, IReadOnlyList<ConfiguredSetting>, bool> tell)
    {
        var settings = Settings.CreateBuilder().Configuration;
        RoleOptions.AddSettingsFiles(settings, parsed.GetValue(SettingsFile), parsed.GetValue(Data));
        foreach (var warning in UnsupportedVariables.Check(Variables.Read()))
            Console.Error.WriteLine("millrace: " + warning);
        ImgproxyOption.AddVariables(settings, parsed);
        var given = ConfiguredSetting.Read(settings);
        var failures = Settings.Validate(given);
        if (failures.Count == 0) failures = SettingsCheck.FindRuleViolations(settings);
        tell(parsed, given, failures.Count == 0);
        return failures.Count > 0 ? RoleHost.Fail([.. failures]) : ExitCode.Done;
    }

    private static void Show(ParseResult parsed, IReadOnlyList<ConfiguredSetting> given, bool isValid)
    {
        var lines = SettingsTable.Format(given, withDefaults: !parsed.GetValue(Given));
        foreach (var line in lines) Console.Out.WriteLine(line);
    }

    private static void Check(ParseResult parsed, IReadOnlyList<ConfiguredSetting> given, bool isValid)
    {
        if (!isValid) return;
        var count = SettingsTable.Format(given, withDefaults: false).Count;
        Console.Out.WriteLine($"{count} settings are configured, and all are valid.");
        Console.Out.WriteLine("Files, connections and the requirements of each role are checked only at startup.");
    }
}
