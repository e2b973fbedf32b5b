namespace Millrace.Queue.Rabbit.Links;

/// <summary>
/// Detects a hung node within the heartbeat timeout. The client library's own check takes two to four times as long,
/// which is longer than a conversion waits.
/// </summary>
internal static class LivenessProbe
{
    private const int ChecksPerTimeout = 5;

    /// <summary>Sends one request at a time, and completes when a request stays unanswered for the timeout.</summary>
    /// <param name="request">A request that the node can answer without its disk, its peers or a queue leader.</param>
    public static async Task WaitForHangAsync(
        Func<Task> request, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        while (true)
        {
            var answer = request();
            // Checks are counted instead of seconds, so that a pause of this process is not attributed to the node.
            var checks = 0;
            do
            {
                if (checks++ == ChecksPerTimeout) return;
                await Task.Delay(timeout / ChecksPerTimeout, time, cancellationToken);
            }
            while (!answer.IsCompleted);
            await answer;
        }
    }
}
