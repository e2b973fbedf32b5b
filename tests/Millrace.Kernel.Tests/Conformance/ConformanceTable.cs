using System.Globalization;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>
/// Runs one row of the table that <c>./dev conform</c> prints. The command runs every class whose name ends with
/// <c>ConformanceTests</c>.
/// </summary>
internal static class ConformanceTable
{
    private static readonly int Rounds = Setting("MILLRACE_CONFORM_ROUNDS", 1);
    private static readonly int Seed = Setting("MILLRACE_CONFORM_SEED", 20_261_221);

    /// <summary>Checks every case once per round, writes the row, and fails if any result is wrong.</summary>
    /// <param name="row">The name of the row: unique, without spaces, and at most 20 characters long.</param>
    /// <param name="cases">The cases to check.</param>
    /// <param name="getName">Returns the name of a case, for the failure message.</param>
    /// <param name="findMismatchAsync">Checks a case with a seed. Returns what is wrong, or null.</param>
    /// <param name="roundsMax">The maximum number of rounds. Use 1 for cases that ignore the seed.</param>
    public static async Task RunAsync<TCase>(
        string row, IReadOnlyList<TCase> cases, Func<TCase, string> getName,
        Func<TCase, int, Task<string?>> findMismatchAsync, int roundsMax = int.MaxValue)
    {
        var rounds = Math.Min(Rounds, roundsMax);
        var wrong = new List<string>();
        for (var seed = Seed; seed < Seed + rounds; seed++)
        {
            foreach (var each in cases)
            {
                if (await findMismatchAsync(each, seed) is { } mismatch)
                    wrong.Add($"{row}, {getName(each)}, seed {seed}: {mismatch}");
            }
        }

        TestFiles.Report(
            $"conform/{row}",
            FormattableString.Invariant($"{row,-20}{cases.Count,6}{cases.Count * rounds,10}{wrong.Count,7}"));
        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    /// <summary>
    /// Paints a smooth gradient, which lossy formats preserve well, with one edge. The image is asymmetric, so any
    /// rotation or flip is detected. The dimensions are random, from 17 to 63.
    /// </summary>
    public static Raster Paint(int seed)
    {
        var random = new Random(seed);
        var (width, height) = (random.Next(17, 64), random.Next(17, 64));
        var (red, blue) = (random.Next(64, 256), random.Next(64, 256));
        var edge = random.Next(width / 4, width / 2);
        return Raster.Paint(width, height, (x, y) => new Color(
            (byte)(red * x / width), (byte)(255 * y / height), (byte)(x < edge ? blue : blue / 4)));
    }

    private static int Setting(string name, int usual) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out var number)
            ? number
            : usual;
}
