namespace Millrace.WebConsole.Account;

/// <summary>A URL signing pair. The API returns the key and the salt only when it creates the pair.</summary>
internal sealed record SigningPair(string Id, string Key = "", string Salt = "")
{
    public (string Label, string Value)[] GetSecrets() => [("Signing key", Key), ("Salt", Salt)];
}
