using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;

namespace Millrace.Kernel.Tests.Samples;

/// <summary>A command-line program that converts one file to another, such as a reference encoder or decoder.</summary>
/// <param name="Program">The name of the executable.</param>
/// <param name="Package">The Debian package that provides the program. <c>./dev</c> must install it.</param>
internal sealed record ExternalTool(string Program, string Package)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    /// <summary>Runs the program in a temporary directory, and returns the file that it writes.</summary>
    /// <example><c>tool.Run(avif, "in.avif", "out.png", "in.avif", "out.png")</c></example>
    /// <param name="input">The content of the input file.</param>
    /// <param name="inputName">The name of the input file in the working directory.</param>
    /// <param name="outputName">The name of the file that the program writes to the working directory.</param>
    /// <param name="arguments">The complete command line, including the file names.</param>
    public byte[] Run(byte[] input, string inputName, string outputName, params string[] arguments) =>
        RunOnFiles([(inputName, input)], outputName, arguments);

    /// <summary>Runs the program with several input files.</summary>
    public byte[] RunOnFiles(
        IEnumerable<(string Name, byte[] Content)> inputs, string outputName, params string[] arguments) =>
        WithFiles(inputs, directory =>
        {
            Execute(directory, arguments);
            return File.ReadAllBytes(Path.Combine(directory, outputName));
        });

    /// <summary>Runs the program, and returns its standard output and standard error.</summary>
    public string Print(IEnumerable<(string Name, byte[] Content)> inputs, params string[] arguments) =>
        WithFiles(inputs, directory => Execute(directory, arguments));

    private static T WithFiles<T>(IEnumerable<(string Name, byte[] Content)> inputs, Func<string, T> run)
    {
        var directory = Directory.CreateTempSubdirectory("millrace-tool-");
        try
        {
            foreach (var (name, content) in inputs) File.WriteAllBytes(Path.Combine(directory.FullName, name), content);
            return run(directory.FullName);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private string Execute(string directory, string[] arguments)
    {
        using var process = Start(new ProcessStartInfo(Program, arguments)
        {
            WorkingDirectory = directory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        });
        var messages = new ConcurrentQueue<string?>();
        process.OutputDataReceived += (_, line) => messages.Enqueue(line.Data);
        process.ErrorDataReceived += (_, line) => messages.Enqueue(line.Data);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        if (!process.WaitForExit(Timeout))
        {
            process.Kill(entireProcessTree: true);
            Assert.Fail(Program + " timed out.");
        }
        // Only the overload without a timeout waits for the last lines of output.
        process.WaitForExit();
        var output = string.Join('\n', messages).Trim();
        Assert.True(process.ExitCode == 0, $"{Program}: {output}");
        return output;
    }

    private Process Start(ProcessStartInfo start)
    {
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception exception)
        {
            throw new InvalidOperationException(
                $"{Program} is not installed. Run 'apt-get install {Package}' or './dev engines'.", exception);
        }
    }
}
