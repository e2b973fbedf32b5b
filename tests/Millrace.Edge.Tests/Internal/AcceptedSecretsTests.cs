namespace Millrace.Edge.Tests.Internal;

/// <summary>
/// Tests the cluster secret file. Two secrets are accepted during rotation, and other lines are ignored.
/// </summary>
public sealed class AcceptedSecretsTests
{
    [Theory]
    [InlineData("the-first-of-the-region", "the-first-of-the-region", true)]
    [InlineData("the-first-of-the-region\nthe-second-of-the-region\n", "the-second-of-the-region", true)]
    [InlineData("the-first-of-the-region\na-second-one\n", "a-second-one", false)]
    [InlineData("the-first-of-the-region\nmade by hand on Monday", "made by hand on Monday", false)]
    [InlineData("the-first-of-the-region\n\nthe-third-of-the-region", "the-third-of-the-region", false)]
    [InlineData("the-first-of-the-region\n\n", "", false)]
    public void Contains_AcceptsAtMostTwoSecrets(string text, string token, bool isTaken)
    {
        using var file = new SecretFile(text);

        Assert.Equal(isTaken, AcceptedSecrets.Read(file.Path).Contains(token));
    }

    [Theory]
    [InlineData("")]
    [InlineData("short\nthe-second-of-the-region")]
    public void Read_WithoutValidFirstSecret_ExplainsHowToGenerateOne(string text)
    {
        using var file = new SecretFile(text);

        var refusal = Assert.Throws<FormatException>(() => AcceptedSecrets.Read(file.Path));

        Assert.Contains("openssl rand -hex 32", refusal.Message, StringComparison.Ordinal);
    }

    private sealed class SecretFile : IDisposable
    {
        public SecretFile(string text) => File.WriteAllText(Path, text);

        public string Path { get; } = System.IO.Path.GetTempFileName();

        public void Dispose() => File.Delete(Path);
    }
}
