namespace Millrace.Drills.Erasure;

/// <summary>One way to interrupt an erasure.</summary>
internal sealed record ErasureRound(Milestone Milestone, Victims Victims, Sequel Sequel)
{
    public override string ToString() => $"{Milestone}, {Victims} killed, {Sequel}";
}

/// <summary>The effect of the erasure that the kill follows. The first response can come much later.</summary>
internal enum Milestone
{
    OriginalGone,
    JobGone,
}

/// <summary>The edges that are killed. Either can be the one that runs the erasure.</summary>
[Flags]
internal enum Victims
{
    None = 0,
    Accepting = 1,
    Other = 2,
    Both = Accepting | Other,
}

/// <summary>What the client does after the crash.</summary>
internal enum Sequel
{
    Polls,

    NeverAsksAgain,

    /// <summary>The interrupted erasure is that of one file, and the client then erases the file's folder.</summary>
    ErasesTheFolder,
}
