namespace Millrace.Drills.History;

/// <summary>The values of <see cref="HistoryEntry.F"/>.</summary>
internal static class Operation
{
    /// <summary>An upload or image URL request of the background load.</summary>
    public const string Convert = "convert";

    /// <summary>Submission of a durable job with an idempotency key.</summary>
    public const string Submit = "submit";

    /// <summary>
    /// A job status request. The Ok entry has the state and, for a terminal state, the hash of the outcome.
    /// </summary>
    public const string Poll = "look";

    /// <summary>Download of a job's result. The Ok entry has the hash of the bytes.</summary>
    public const string Result = "result";

    /// <summary>A job that the service lists after the drill. Has only an Ok entry.</summary>
    public const string Outcome = "outcome";

    /// <summary>The expected hash of a converted image. An empty hash means that the conversion must fail.</summary>
    public const string Oracle = "oracle";

    /// <summary>An edge enqueues a ticket. The key is the ticket ID.</summary>
    public const string Enqueue = "enqueue";

    /// <summary>The queue delivers a ticket to a worker. Has only an Ok entry.</summary>
    public const string Start = "start";

    /// <summary>A durable job's row in the usage ledger. Has only an Ok entry.</summary>
    public const string Usage = "usage";

    /// <summary>A tenant's total in the usage ledger. Has only an Ok entry.</summary>
    public const string Ledger = "ledger";

    /// <summary>
    /// A tenant's invoice. The key is the billing run, and the hash covers the whole invoice. A Fail entry without a
    /// tenant means that billing failed.
    /// </summary>
    public const string Bill = "bill";

    /// <summary>
    /// Usage that an operator declared lost. The records were created between the Invoke and Ok entries.
    /// </summary>
    public const string Loss = "loss";

    /// <summary>
    /// A webhook was received. The key is the message ID. A Fail entry means that the signature was invalid.
    /// </summary>
    public const string Webhook = "hear";

    /// <summary>The upload of an original that requests an event and a prepared size. The key is the path.</summary>
    public const string Store = "store";

    /// <summary>
    /// An upload's event was received. The key is the path, and the job ID is the message ID. The error is that of the
    /// prepared size.
    /// </summary>
    public const string Stored = "stored";

    /// <summary>A job that prepares a size, as listed after the drill. The key is the path of its source.</summary>
    public const string Prepare = "prepare";

    /// <summary>
    /// A fault. Invoke marks the injection, Ok means that there is evidence of its effect, and Info means that there is
    /// none.
    /// </summary>
    public const string Fault = "fault";

    /// <summary>A request for a poison image. The key is the image.</summary>
    public const string Poison = "poison";

    /// <summary>
    /// The kernels that a poison image cost, as the units. The status is the error code that must finally reject the
    /// image. Has only an Ok entry.
    /// </summary>
    public const string KernelLoss = "kernel loss";

    /// <summary>A period in which clients start no requests, between the Invoke and Ok entries.</summary>
    public const string Quiet = "quiet";

    /// <summary>A fault was healed. Has only an Ok entry.</summary>
    public const string Heal = "heal";
}
